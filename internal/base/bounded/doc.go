// Package bounded contains collections for state that traffic can grow without end. Each counts what
// it drops.
//
//	Map      a cache with a limited number of entries
//	Budget   a limit in bytes for the tables that belong to it
//	Table    a map whose least recently used entries are evicted when its Budget is exceeded
//	Set      distinct values in ascending order
//	History  values in the order of their addition
//
// A Set or History is complete unless [Budget.Dropped] has its kind.
//
// # Measuring
//
// Entries of tables point to each other, and their lists grow in many places. So a Budget works like
// a garbage collector. Additions are charged with a generous guess. When the guesses exceed the limit,
// a [Meter] measures by reflection all that the tables keep alive. If that is about to reach the limit, the largest
// tables shrink until a quarter of it is free. The time for that is linear in the charges.
//
// # Thrashing
//
// If more entries take turns than fit, each would be evicted before its next use. So once evicted entries
// return, which the owner reports with [Budget.Return], the older ones stay as long as they are in use, and
// only newer ones make room. Map.Offer does the same for a Map.
//
// # Compiling
//
// Go compiles the methods of a generic type again in each package that can reach the type, even through
// unexported fields. So the operations of a Map and a Table are fields, and those that change a Set or a
// History are functions. Only the package that makes or changes a collection compiles them.
package bounded
