package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/stats"
)

const (
	trendWidth  = 12 // characters of plots
	spreadWidth = 12
)

// grid returns the groups as a table.
func (v *statsView) grid() *grid {
	groups := v.table.Groups()
	low, high := latencies(groups)
	g := &grid{}
	for _, name := range v.table.By {
		g.columns = append(g.columns, gridColumn{title: strings.ToUpper(name)})
	}
	latency := "LATENCY"
	if high > 0 {
		latency = fmt.Sprintf("%s to %s", row.DurationText(low), row.DurationText(high))
	}
	g.columns = append(g.columns,
		gridColumn{title: "REQUESTS", right: true}, gridColumn{title: "OVER TIME", rank: 9},
		gridColumn{"SENT", true, 4}, gridColumn{"RECEIVED", true, 4}, gridColumn{"MISSING", true, 2},
		gridColumn{"P50", true, 1}, gridColumn{"P99", true, 1}, gridColumn{"MAX", true, 1}, gridColumn{title: latency, rank: 8},
		gridColumn{"WAITED", true, 5}, gridColumn{"LOST", true, 3},
		gridColumn{"RECORDS", true, 3}, gridColumn{"BATCH", true, 6}, gridColumn{title: "CODEC", rank: 7},
		gridColumn{title: "ERRORS"})
	for _, x := range groups {
		g.rows = append(g.rows, v.cells(x, low, high))
	}
	g.compact()
	return g
}

// latencies returns the range of the latencies of all groups.
func latencies(groups []*stats.Group) (low, high int64) {
	for _, g := range groups {
		if g.Latency.Count > 0 && (high == 0 || g.Latency.Min < low) {
			low = g.Latency.Min
		}
		high = max(high, g.Latency.Max)
	}
	return low, high
}

func (v *statsView) cells(g *stats.Group, low, high int64) []string {
	var cells []string
	for _, value := range g.Key {
		cells = append(cells, cmp.Or(value, "-"))
	}
	bins := g.Timeline.Align(&v.table.Total.Timeline)
	cells = append(cells, prose.Number(int(g.Exchanges)), trend(bins, trendWidth), row.SizeText(g.Sent), row.SizeText(g.Received))
	if g.Missing > 0 {
		cells = append(cells, prose.Percent(g.Missing, g.Bytes()))
	} else {
		cells = append(cells, "")
	}
	if h := &g.Latency; h.Count > 0 {
		cells = append(cells, percentile(h, 50), percentile(h, 99), row.DurationText(h.Max), sparkline(h.Spread(low, high, spreadWidth)))
	} else {
		cells = append(cells, "", "", "", "")
	}
	cells = append(cells, count(g.Delayed), count(g.Lost), count(g.Records.Sum))
	if g.Batches.Count > 0 {
		cells = append(cells, row.SizeText(g.Batches.Mean()), names(g.Codecs, false))
	} else {
		cells = append(cells, "", "")
	}
	if slices.Contains(v.table.By, "error") || slices.Contains(v.table.By, "errors") {
		return append(cells, "")
	}
	return append(cells, names(g.Errors, true))
}

// trend plots the exchanges over time in a number of characters.
func trend(bins []stats.Bin, width int) string {
	counts := make([]int64, width)
	for i, b := range bins {
		counts[i*width/len(bins)] += b.Exchanges
	}
	return sparkline(counts)
}

func percentile(h *stats.Histogram, p int) string {
	v, ok := h.Percentile(p)
	if !ok {
		return ""
	}
	return row.DurationText(v)
}

// count returns a number, or nothing for 0.
func count(n int64) string {
	if n == 0 {
		return ""
	}
	return prose.Number(int(n))
}

// names lists the most frequent names, with their numbers if counted is set.
func names(c stats.Counts, counted bool) string {
	var b strings.Builder
	for i, x := range c.Sorted() {
		if i > 0 {
			b.WriteString(", ")
		}
		if i == 3 {
			fmt.Fprintf(&b, "%d more", len(c)-i)
			break
		}
		if counted {
			b.WriteString(prose.Number(int(x.N)) + " ")
		}
		b.WriteString(x.Name)
	}
	return b.String()
}
