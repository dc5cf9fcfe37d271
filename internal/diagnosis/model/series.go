package model

import (
	"math"
	"slices"
	"time"
)

// point is an entry of a series.
type point[T any] interface {
	// time is in nanoseconds since 1970.
	time() int64
	// replacing returns the point as it is without the one before it.
	replacing(T) T
}

// series is a history that covers all of its time. Its first point is the earliest and its last
// point the latest one. The older the others are, the further they are apart, so that a change in
// the last seconds shows even after days.
type series[T point[T]] struct{ points []T }

const (
	maxPoints  = 32
	keptPoints = 24 // when a series is full
	leastStep  = 250 * time.Millisecond
)

// addPoint adds the latest point. A method would be compiled in each importer; see package bounded.
func addPoint[T point[T]](s *series[T], v T) {
	n := len(s.points)
	if n >= 2 && time.Duration(s.points[n-1].time()-s.points[n-2].time()) < leastStep {
		s.points[n-1] = v.replacing(s.points[n-1])
		return
	}
	s.points = append(s.points, v)
	if n+1 == maxPoints {
		thin(s, keptPoints)
	}
}

// thin removes the points that leave the smallest gaps. On the scale of the fourth root of their
// age, the others are about evenly spaced.
func thin[T point[T]](s *series[T], kept int) {
	var buffer [maxPoints]float64
	now, scale := s.points[len(s.points)-1].time(), buffer[:len(s.points)]
	for i, p := range s.points {
		scale[i] = math.Sqrt(math.Sqrt(1 + time.Duration(now-p.time()).Abs().Seconds()))
	}
	for len(s.points) > kept {
		drop := 1
		for i := 2; i < len(scale)-1; i++ {
			if scale[i-1]-scale[i+1] < scale[drop-1]-scale[drop+1] {
				drop = i
			}
		}
		s.points[drop+1] = s.points[drop+1].replacing(s.points[drop])
		s.points, scale = slices.Delete(s.points, drop, drop+1), slices.Delete(scale, drop, drop+1)
	}
}
