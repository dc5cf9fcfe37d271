package walk_test

import (
	"bytes"
	"encoding/json"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kscope/kscope/internal/value/walk"
)

// Texts are made by small changes to valid ones, so that most are close to the grammar.
func TestValidAgreesWithPackageJSON(t *testing.T) {
	samples := []string{
		`{"a":[1,-0.5e+3,true,false,null],"b\u00e9\n":{"a":"long enough for two words \\ \" é"},"a":{}}`, ` [ { } , [ ] , 0 , 1E2 ] `, `"\/"`, `-10.25`,
		"{\"b\" :\t1,\r\n\"\\u0062\": 2}", strings.Repeat("[", 10000) + strings.Repeat("]", 10000), strings.Repeat("[", 10001) + strings.Repeat("]", 10001),
	}
	const letters = "{}[]\",:\\u0189.eE+- \n\x00\x1f\x7f\xc3tfnab"
	random, valid := rand.New(rand.NewPCG(1, 2)), 0
	for i := range 40_000 {
		text := []byte(samples[i%5])
		if i < len(samples) {
			text = []byte(samples[i])
		} else if at, letter := random.IntN(len(text)), letters[random.IntN(len(letters))]; i%3 == 0 {
			text = text[:at]
		} else {
			text = append(append(text[:at:at], letter), text[at+i%2:]...)
		}
		ok, isSpaced := walk.Valid(text)
		if ok != (json.Valid(text) && utf8.Valid(text)) {
			t.Fatalf("Valid(%q) = %v", text, ok)
		}
		if ok {
			valid++
			checkParts(t, text, isSpaced)
		}
	}
	if valid < 4000 {
		t.Errorf("only %d texts are valid", valid)
	}
}

func TestValidOnAllShortSequencesOfTokens(t *testing.T) {
	var extend func(text string, more int)
	extend = func(text string, more int) {
		if ok, _ := walk.Valid([]byte(text)); ok != (json.Valid([]byte(text)) && utf8.ValidString(text)) {
			t.Fatalf("Valid(%q) = %v", text, ok)
		}
		if more == 0 {
			return
		}
		for _, token := range []string{"{", "}", "[", "]", ",", ":", `"a"`, "1"} {
			extend(text+token, more-1)
		}
	}
	extend("", 5)
	extend(`{"a":1`, 5)
	for c := range 256 {
		const text = `["a long text with !#]" , 1] `
		for at := range len(text) {
			extend(text[:at]+string([]byte{byte(c)})+text[at+1:], 0)
		}
	}
}

func checkParts(t *testing.T, text []byte, isSpaced bool) {
	var want bytes.Buffer
	_ = json.Compact(&want, text)
	compact := walk.AppendCompact(nil, text)
	if !bytes.Equal(compact, want.Bytes()) || isSpaced != (len(compact) < len(text)) {
		t.Fatalf("%q is compacted to %q; spaced: %v", text, compact, isSpaced)
	}
	var members map[string]json.RawMessage
	if text[0] != '{' || json.Unmarshal(text, &members) != nil {
		return
	}
	for _, name := range []string{"a", "b", "bé\n", "", `\u0062`} {
		if got := walk.MemberOf(text, name); !bytes.Equal(got, members[name]) {
			t.Fatalf("member %q of %q is %q", name, text, got)
		}
	}
}

func TestNaNHasTheBitsOfJava(t *testing.T) {
	n := walk.Scan([]byte(`"NaN"`), 0)
	if x, ok := n.Float(64); !ok || math.Float64bits(x) != 0x7ff8000000000000 || math.Float32bits(float32(x)) != 0x7fc00000 {
		t.Errorf("got %x, %v", math.Float64bits(x), ok)
	}
}

func TestEscapedStrings(t *testing.T) {
	got := slices.Collect(walk.EscapedStrings([]byte(`{"a":"plain","b\\":["\"q\"","x","\u00fc\\"],"c":1}`)))
	if want := []string{`b\`, `"q"`, `ü\`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
