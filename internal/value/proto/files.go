package proto

import (
	"bytes"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	protobuf "google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"
)

//go:embed known.proto
var knownText string

type file = descriptorpb.FileDescriptorProto

// Limits of a schema.
const (
	MaxFiles    = 256 // with all imports
	maxBrackets = 100 // open at a time; the parser's recursion has no limit
)

// Parse parses a schema: the text of a .proto file, its descriptor, or a set of descriptors,
// of which the last is the schema. Descriptors can be in base64. The function imported, which
// may be nil, returns an imported file in one of these forms, or nil if it is missing.
func Parse(name string, data []byte, imported func(path string) ([]byte, error)) (*Schema, error) {
	files, err := parseFiles(name, data)
	if err != nil {
		return nil, err
	}
	root, seen := files[len(files)-1], map[string]bool{}
	for _, f := range files {
		seen[f.GetName()] = true
	}
	var missing []string
	for i := 0; i < len(files); i++ { // imports extend the list
		for _, path := range files[i].Dependency {
			if seen[path] {
				continue
			}
			if seen[path] = true; len(seen) > MaxFiles {
				return nil, fmt.Errorf("the schema imports more than %d files", MaxFiles)
			}
			more, err := importFiles(path, imported)
			if err != nil {
				return nil, err
			}
			if more == nil && !strings.HasPrefix(path, "google/protobuf/") {
				missing = append(missing, path)
			}
			files = append(files, more...)
		}
	}
	return compile(root, files, missing)
}

func importFiles(path string, imported func(string) ([]byte, error)) ([]*file, error) {
	if imported == nil {
		return nil, nil
	}
	data, err := imported(path)
	if data == nil || err != nil {
		return nil, err
	}
	return parseFiles(path, data)
}

// IsDescriptor reports whether data is a descriptor or a set of them, and not text.
func IsDescriptor(data []byte) bool { return descriptors(data) != nil }

func parseFiles(name string, data []byte) ([]*file, error) {
	if files := descriptors(data); files != nil {
		return files, nil
	}
	f, err := parseText(name, data)
	return []*file{f}, err
}

// descriptors returns nil if data is neither a descriptor nor a set.
func descriptors(data []byte) []*file {
	if raw, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSpace(data)); err == nil {
		data = raw
	}
	if !bytes.ContainsFunc(data, func(r rune) bool { return r < '\t' || r > '\r' && r < ' ' }) {
		return nil
	}
	var set descriptorpb.FileDescriptorSet
	if protobuf.Unmarshal(data, &set) == nil && len(set.File) > 0 && len(set.ProtoReflect().GetUnknown()) == 0 {
		return set.File
	}
	if one := new(file); protobuf.Unmarshal(data, one) == nil && len(one.MessageType)+len(one.EnumType)+len(one.Dependency)+len(one.Extension) > 0 {
		return []*file{one}
	}
	return nil
}

func parseText(name string, text []byte) (*file, error) {
	if tooDeep(text) {
		return nil, fmt.Errorf("%s: brackets are nested more than %d deep", name, maxBrackets)
	}
	// The parser only supports edition 2023, whose encoding later editions keep.
	text = regexp.MustCompile(`(?m)^(\s*edition\s*=\s*["'])2024`).ReplaceAll(text, []byte("${1}2023"))
	handler := reporter.NewHandler(nil)
	tree, err := parser.Parse(name, bytes.NewReader(text), handler)
	if err != nil {
		return nil, err
	}
	result, err := parser.ResultFromAST(tree, true, handler)
	if err != nil {
		return nil, err
	}
	return result.FileDescriptorProto(), nil
}

func tooDeep(text []byte) bool {
	depth := 0
	for _, c := range text {
		switch c {
		case '{':
			if depth++; depth > maxBrackets {
				return true
			}
		case '}':
			depth = max(depth-1, 0)
		}
	}
	return false
}

// knownFiles returns the files of known.proto.
func knownFiles() (files []*file, err error) {
	for _, text := range strings.Split(knownText, "\npackage ")[1:] {
		f, failed := parseText("known.proto", []byte(`syntax = "proto3"; package `+text))
		files, err = append(files, f), errors.Join(err, failed)
	}
	return files, err
}
