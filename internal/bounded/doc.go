// Package bounded contains a map of limited size for state that traffic can grow without end.
package bounded
