package msgpack_test

import (
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/value/msgpack"
	"github.com/kscope/kscope/internal/value/walk"
)

func TestJSON(t *testing.T) {
	for data, want := range map[string]string{
		"\x83\xa1z\x01\xa1a\x92\xc0\xc3\xa1n\xcf\xff\xff\xff\xff\xff\xff\xff\xff": `{"z":1,"a":[null,true],"n":18446744073709551615}`,
		"\x82\xa1f\xcb\x7f\xf8\x00\x00\x00\x00\x00\x00\x07\xd0\x80":               `{"f":"NaN","7":-128}`,
		"\x93\xa2hi\xc4\x02\x00\xff\xd6\xff\x00\x00\x00\x3c":                      `["hi","AP8=","1970-01-01T00:01:00Z"]`,
		"\x81\xa1e\xd4\x2a\x01":                        `{"e":"1CoB"}`,
		"\x92\xa1e\xd4\x04\x01":                        `["e","1AQB"]`,
		"\x92\xa1e\xc7\x0c\x05aaaabbbbcccc":            `["e","xwwFYWFhYWJiYmJjY2Nj"]`,
		"\x92\xa1e\xc7\x0c\x05aaaa":                    "",
		"\x92\x12\xcb\x40\x58\xe0\x00\x00\x00\x00\x00": `[18,99.5]`,

		"\x93\x01\x02\x03":                     "", // it has no text
		"\x81\xa1a\x01\x00":                    "",
		"\x81\xa1a":                            "",
		"\x81\xa1\xff\x01":                     "",
		"\xdd\xff\xff\xff\xff\xa1a":            "",
		"\x92\xa1a\xc6\xff\xff\xff\xff":        "",
		strings.Repeat("\x91", 5000) + "\xa1a": "",
	} {
		if got := sureJSON([]byte(data)); got != want {
			t.Errorf("%.40q: got %s, want %s", data, got, want)
		}
	}
}

func TestRandomBytesAreRarelyTaken(t *testing.T) {
	random, data, taken := rand.NewChaCha8([32]byte{}), make([]byte, 16), 0
	for range 100_000 {
		_, _ = random.Read(data) // it cannot fail
		if sureJSON(data) != "" {
			taken++
		}
	}
	if taken > 10 {
		t.Errorf("%d of 100,000 random UUIDs are taken for MessagePack", taken)
	}
}

func sureJSON(data []byte) string {
	if text, isSure := msgpack.JSON(data); isSure {
		return string(text)
	}
	return ""
}

func TestAppendIsTheInverse(t *testing.T) {
	const text = `{"a":[null,true,-129,18446744073709551615,2.5],"b":"ü"}`
	const want = "\x82\xa1a\x95\xc0\xc3\xd1\xff\x7f\xcf\xff\xff\xff\xff\xff\xff\xff\xff\xcb\x40\x04\x00\x00\x00\x00\x00\x00\xa1b\xa2ü"
	data, err := msgpack.Append(nil, new(walk.Scan([]byte(text), 0)))
	if string(data) != want || err != nil || sureJSON(data) != text {
		t.Errorf("got %q, which is %s; %v", data, sureJSON(data), err)
	}
	if _, err := msgpack.Append(nil, new(walk.Scan([]byte("[18446744073709551616]"), 0))); err == nil {
		t.Error("an integer beyond 64 bits was rounded")
	}
}
