// Package places has the address of a partition, and a map that keeps the values of many partitions side by side.
package places
