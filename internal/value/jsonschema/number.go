package jsonschema

import (
	"bytes"
	"cmp"
	"encoding/json"
	"math/big"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/value/walk"
)

// decimal is the exact value of a number: its digits times a power of ten. A double cannot tell long ids
// apart, and 0.07 is no multiple of 0.01 in doubles. Equal numbers have equal decimals.
type decimal struct {
	sign     int
	digits   string // without zeros at both ends
	exponent int64
}

func decimalOf(text string) decimal {
	d := decimal{sign: 1}
	if text[0] == '-' {
		d.sign, text = -1, text[1:]
	}
	if i := strings.IndexAny(text, "eE"); i >= 0 {
		d.exponent, _ = strconv.ParseInt(text[i+1:], 10, 48) // the nearest one if it is too large, so that sums fit
		text = text[:i]
	}
	if whole, fraction, ok := strings.Cut(text, "."); ok {
		text, d.exponent = whole+fraction, d.exponent-int64(len(fraction))
	}
	text = strings.TrimLeft(text, "0")
	d.digits = strings.TrimRight(text, "0")
	if d.digits == "" {
		return decimal{}
	}
	d.exponent += int64(len(text) - len(d.digits))
	return d
}

func (d decimal) compare(other decimal) int {
	if d.sign != other.sign {
		return cmp.Compare(d.sign, other.sign)
	}
	size, otherSize := d.exponent+int64(len(d.digits)), other.exponent+int64(len(other.digits))
	return d.sign * cmp.Or(cmp.Compare(size, otherSize), cmp.Compare(d.digits, other.digits))
}

// isMultipleOf reports whether d is a multiple of a positive unit.
func (d decimal) isMultipleOf(unit decimal) bool {
	if d.sign == 0 || d.exponent < unit.exponent {
		return d.sign == 0
	}
	// Zeros only add the factors 2 and 5, of which the unit has fewer than 4 for each digit.
	zeros := min(d.exponent-unit.exponent, 4*int64(len(unit.digits)))
	x, _ := new(big.Int).SetString(d.digits+strings.Repeat("0", int(zeros)), 10)
	y, _ := new(big.Int).SetString(unit.digits, 10)
	return x.Mod(x, y).Sign() == 0
}

// isInteger reports whether a number has the type integer. In draft 4, 1.0 does not.
func isInteger(text []byte, d draft) bool {
	return !bytes.ContainsAny(text, ".eE") || d != draft4 && decimalOf(string(text)).exponent >= 0
}

// bound is a number in a keyword.
type bound struct {
	decimal
	text    json.Number
	side    int // 1 if values must be above it, -1 if below, and 0 if they must be multiples
	isOpen  bool
	wording string
}

func (r *rule) setBounds() {
	add := func(keyword string, side int, isOpen bool, wording string) {
		if text, ok := r.keywords[keyword].(json.Number); ok {
			r.bounds = append(r.bounds, bound{decimalOf(string(text)), text, side, isOpen, wording})
		}
	}
	for _, b := range [...]struct {
		inclusive, exclusive, within, beyond string
		side                                 int
	}{{"minimum", "exclusiveMinimum", "at least", "more than", 1}, {"maximum", "exclusiveMaximum", "at most", "less than", -1}} {
		add(b.inclusive, b.side, false, b.within)
		if r.keywords[b.exclusive] == true { // draft 4 has a boolean
			b.exclusive = b.inclusive
		}
		add(b.exclusive, b.side, true, b.beyond)
	}
	add("multipleOf", 0, false, "a multiple of")
}

func (c *checker) number(r *rule, n *walk.Node) *misfit {
	if r.bounds == nil {
		return nil
	}
	x := decimalOf(string(n.Text))
	for _, b := range r.bounds {
		order := b.side * x.compare(b.decimal)
		fits := order > 0 || order == 0 && !b.isOpen
		if size := len(x.digits) + len(b.digits); b.side == 0 && !c.isQuick {
			fits = !c.spend(4+size/8+(size/64)*(size/64)) || x.isMultipleOf(b.decimal)
		}
		if !fits {
			return mismatch(n, "%s %.60s", b.wording, b.text)
		}
	}
	return nil
}
