// Package sorting sorts lists that are not on a hot path.
//
// The functions of package slices are compiled again for each type, which adds about 10 kB to the program each
// time. These share their code.
package sorting
