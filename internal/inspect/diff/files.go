package diff

import (
	"slices"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/schema"
)

// Layouts returns the differences in the versions that two schemas both have. Consecutive versions with the
// same differences are one range.
func Layouts(from, to *schema.Message) []catalog.LayoutDiff {
	return ranges(from.Valid.Intersect(to.Valid), func(v int16) []schema.Difference { return schema.Compare(from, v, to, v) })
}

// Incompatible is like Layouts, but returns only the differences that change the bytes of some versions.
func Incompatible(from, to *schema.Message, in schema.Versions) []catalog.LayoutDiff {
	in = in.Intersect(from.Valid).Intersect(to.Valid)
	return ranges(in, func(v int16) []schema.Difference { return incompatibleAt(from, to, v) })
}

func ranges(in schema.Versions, differencesAt func(v int16) []schema.Difference) (all []catalog.LayoutDiff) {
	for _, v := range versionsOf(in) {
		found := differencesAt(v)
		last := len(all) - 1
		switch {
		case len(found) == 0:
		case last >= 0 && all[last].Versions.Hi == v-1 && slices.Equal(all[last].Differences, found):
			all[last].Versions.Hi = v
		default:
			all = append(all, catalog.LayoutDiff{Versions: schema.Versions{Lo: v, Hi: v}, Differences: found})
		}
	}
	return all
}

// Closest returns the release that has the most loaded schemas with the same versions. Of several, it is the
// preferred one if that is among them, and otherwise the newest.
func Closest(builtin *catalog.Catalog, loaded []*schema.Message, preferred catalog.Release) catalog.Release {
	agreeing := map[catalog.Release]int{}
	for _, m := range loaded {
		e, err := builtin.Lookup(m.Name, "")
		if err != nil {
			continue // a message of a fork
		}
		for _, info := range builtin.Releases() {
			if span, ok := e.At(info.Release); ok && span.Versions == m.Valid {
				agreeing[info.Release]++
			}
		}
	}
	closest := preferred
	for _, info := range slices.Backward(builtin.Releases()) {
		if agreeing[info.Release] > agreeing[closest] {
			closest = info.Release
		}
	}
	return closest
}
