package rules

import "time"

const named = 3 * time.Second

func holds(a, b, c bool, d time.Duration) bool {
	if long := d > named; long && a && b {
		return true
	}
	if a = d > time.Second; a {
		return a && b || c && d > named
	}
	return false
}
