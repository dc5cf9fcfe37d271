// Package members has a member for each of the four kinds of groups, with the same methods.
package members
