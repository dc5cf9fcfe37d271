package main

import (
	"archive/zip"
	"encoding/json"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/cli"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
)

// hostile sets the title of a terminal, changes colours, clears the screen, reverses text,
// adds a line, and is not valid UTF-8.
const hostile = "\x1b]0;x\x07\x1b[31m\u009b2J\u202e\r\nFORGED\tx"

// checkPrintable checks that an output has no control characters.
func checkPrintable(t *testing.T, what, text string) {
	t.Helper()
	if !utf8.ValidString(text) || strings.ContainsFunc(text, func(r rune) bool { return r != '\n' && r != '\t' && !strconv.IsPrint(r) }) {
		t.Errorf("%s: control characters in %q", what, text)
	}
	if strings.Contains(text, "\nFORGED") {
		t.Errorf("%s: a name adds a line:\n%s", what, text)
	}
}

// nodeWithHostileNames starts a node with hostile texts in its responses.
func nodeWithHostileNames(t *testing.T, c *message.Codec) string {
	t.Helper()
	quoted, err := json.Marshal(hostile)
	if err != nil {
		t.Fatal(err)
	}
	rules, err := fault.ParseRules("rules", []byte(strings.ReplaceAll(`
{"api":"Metadata","set":{"brokers[0].rack":TEXT,"clusterId":TEXT}}
{"api":"SaslHandshake","set":{"mechanisms":[TEXT,"PLAIN"]}}
{"api":"SaslAuthenticate","set":{"errorCode":58,"errorMessage":TEXT}}
{"api":"FindCoordinator","answer":"full","set":{"errorCode":15,"errorMessage":TEXT}}
`, "TEXT", string(quoted))))
	if err != nil {
		t.Fatal(err)
	}
	s, err := mock.New(c, mock.Options{Rules: rules, Node: mock.Node{ClusterID: hostile}})
	if err != nil {
		t.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	go s.Serve(t.Context(), l)
	t.Cleanup(func() { s.Close() })
	return l.Addr().String()
}

// hostileFiles writes files with hostile names and contents: a log directory, an archive
// and a file of JSON.
func hostileFiles(t *testing.T) (dir, archive, text string) {
	t.Helper()
	base := t.TempDir()
	dir = filepath.Join(base, hostile+"-0")
	write := func(name, data string) string {
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(data), 0o600); err != nil {
			t.Fatal(err)
		}
		return name
	}
	write(filepath.Join(dir, "00000000000000000000.log"), strings.Repeat(hostile, 9))
	write(filepath.Join(dir, "00000000000000000001.log"), "")
	write(filepath.Join(dir, "partition.metadata"), "version: 0\ntopic_id: "+hostile+"\x9b\n")
	archive = filepath.Join(base, hostile+".zip")
	f, err := os.Create(archive)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z := zip.NewWriter(f)
	w, err := z.Create(hostile + ".jsonl")
	if err == nil {
		_, err = w.Write([]byte(`{"message":"` + "\u009b\u202e" + `","version":1,"hex":"00"}` + "\n"))
	}
	if err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	return dir, archive, write(filepath.Join(base, hostile+".json"), hostile+"\x9b")
}

// TestHostileNames runs every command with names and texts that could control a terminal.
func TestHostileNames(t *testing.T) {
	c := message.New(catalog.Builtin(), "")
	addr := nodeWithHostileNames(t, c)
	dir, archive, text := hostileFiles(t)
	captured := hostileCapture(t, c)
	password := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(password, []byte("x"), 0o600); err != nil {
		t.Fatal(err)
	}
	login := []string{"--sasl", "PLAIN", "--plaintext", "--user", hostile, "--password-file", password}
	commands := [][]string{
		{"show", hostile}, {"show", "Fetch", "--path", hostile}, {"decode", text}, {"decode", hostile}, {"decode", "00", "--as", hostile},
		{"decode", "0000001d00030000000000010001" + "9b" + "00000000"}, {"encode", "MetadataRequest@12", text}, {"encode", hostile, "{}"},
		{"encode", "MetadataRequest@12", `{"` + hostile + `":1}`}, {"list", hostile}, {"list", "--release", hostile}, {"diff", hostile, "Fetch"},
		{"error", hostile}, {"vectors", hostile}, {"vectors", "Fetch", "--archive", filepath.Join(dir, "no", "x.zip")}, {"verify", archive}, {"verify", text},
		{"version", hostile}, {"site", text}, {"serve", hostile}, {"mock", hostile + ":x"}, {"mock", "--rules", text},
		{"log", dir}, {"log", dir, "--deep"}, {"log", dir, "-o", "json"}, {"log", dir, "-o", "tree"}, {"log", dir, "-o", "nodes"}, {"log", text},
		{"log", "verify", dir}, {"log", "verify", dir, "-o", "json"}, {"log", "state", dir}, {"log", "diff", dir, dir + "x"}, {"log", "diff", dir, dir},
		{"probe", addr}, {"probe", addr, "--all"}, {"probe", addr, "-o", "json"}, append([]string{"probe", addr}, login...), {"probe", hostile},
		{"call", addr, "Metadata"}, {"call", addr, "Metadata", "-o", "json"}, {"call", addr, "Metadata", "-o", "nodes"}, {"call", addr, "Metadata", "-o", "html"},
		{"call", addr, "FindCoordinator", "--write"}, append([]string{"call", addr, "Metadata"}, login...), {"call", addr, hostile},
		{"describe", addr}, {"describe", addr, "topic"}, {"describe", addr, "broker"}, {"describe", addr, "group", hostile}, {"ui", hostile},
		{"produce", addr, hostile}, {"produce", addr, "orders", "--header", hostile},
		{"seek", addr, hostile, "orders/0@0"}, {"seek", addr, "billing", hostile}, {"seek", addr, "billing", "orders", "--to", hostile},
		{"conform", addr, "Metadata"}, {"conform", addr, "Metadata", "-o", "json"}, append([]string{"conform", addr}, login...),
		{"capture", captured}, {"capture", captured, "-o", "json"}, {"capture", captured, hostile}, {"capture", captured, "--exchange", "2"},
		{"stats", captured, "--by", "client,software,topic"}, {"stats", captured, "-o", "json"},
		{"report", captured}, {"report", captured, "-o", "json"}, {"stats", captured, "--by", hostile}, {"redact", captured, text, hostile}, {"export", hostile}, {"export", "wireshark"},
		{"records", captured}, {"records", captured, "--trail"}, {"records", captured, "-o", "json"}, {"records", captured, hostile}, {"records", dir},
		{"doctor", addr}, {"doctor", addr, "--group", hostile}, {"doctor", hostile}, {"demo", "--" + hostile}, {"run", "--", hostile}, {"supervise", hostile},
		{"proxy", hostile}, {"drill", hostile}, {"drill", addr, "--only", hostile}, {"mcp", "--root", hostile},
		{"records", addr}, {"records", addr, hostile}, {"quorum", "describe", hostile},
		{hostile}, {"show", "Fetch", "--" + hostile}, {"show", "Fetch", "--schemas", text}, {"completion", hostile}, {"help", hostile},
	}
	for _, args := range commands {
		checkPrintable(t, strconv.Quote(strings.Join(args, " ")), execute(t, args...))
	}
	for _, cmd := range cli.Root(env.New(nil, os.Stdout, os.Stderr)).Commands() {
		if !slices.ContainsFunc(commands, func(args []string) bool { return args[0] == cmd.Name() }) {
			t.Errorf("%s is not tested", cmd.Name())
		}
	}
}
