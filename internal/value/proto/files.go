package proto

import (
	"bytes"
	"cmp"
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

// MaxFiles limits the files of a schema with all imports.
const MaxFiles = 256

// Parse parses a schema: the text of a .proto file, its descriptor, or a set of descriptors,
// of which the last is the schema. Descriptors can be in base64. The function imported, which
// may be nil, returns an imported file in one of these forms, or nil if it is missing.
func Parse(name string, data []byte, imported func(path string) ([]byte, error)) (*Schema, error) {
	var b budget
	files, err := b.parseFiles(name, data)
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
			more, err := b.importFiles(path, imported)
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

func (b *budget) importFiles(path string, imported func(string) ([]byte, error)) ([]*file, error) {
	if imported == nil {
		return nil, nil
	}
	data, err := imported(path)
	if data == nil || err != nil {
		return nil, err
	}
	return b.parseFiles(path, data)
}

// IsDescriptor reports whether data is a descriptor or a set of them, and not text.
func IsDescriptor(data []byte) bool {
	files, err := new(budget).descriptors(data)
	return files != nil || err != nil
}

func (b *budget) parseFiles(name string, data []byte) ([]*file, error) {
	if files, err := b.descriptors(data); files != nil || err != nil {
		return files, err
	}
	if err := b.addText(data); err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	f, err := parseText(name, data)
	return []*file{f}, err
}

// descriptors returns nil if data is neither a descriptor nor a set.
func (b *budget) descriptors(data []byte) ([]*file, error) {
	if raw, err := base64.StdEncoding.AppendDecode(nil, bytes.TrimSpace(data)); err == nil {
		data = raw
	}
	if !bytes.ContainsFunc(data, func(r rune) bool { return r < '\t' || r > '\r' && r < ' ' }) {
		return nil, nil
	}
	var set descriptorpb.FileDescriptorSet
	one := new(file)
	if err := cmp.Or(b.addMessage(data, set.ProtoReflect().Descriptor(), 0), b.addMessage(data, one.ProtoReflect().Descriptor(), 0)); err != nil {
		return nil, err
	}
	if protobuf.Unmarshal(data, &set) == nil && len(set.File) > 0 && len(set.ProtoReflect().GetUnknown()) == 0 {
		return set.File, nil
	}
	if protobuf.Unmarshal(data, one) == nil && len(one.MessageType)+len(one.EnumType)+len(one.Dependency)+len(one.Extension) > 0 {
		return []*file{one}, nil
	}
	return nil, nil
}

func parseText(name string, text []byte) (*file, error) {
	// The parser only supports edition 2023, whose encoding later editions keep.
	if bytes.Contains(text, []byte("edition")) {
		text = regexp.MustCompile(`(?m)^(\s*edition\s*=\s*["'])2024`).ReplaceAll(text, []byte("${1}2023"))
	}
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

// knownFiles returns the files of known.proto.
func knownFiles() (files []*file, err error) {
	for _, text := range strings.Split(knownText, "\npackage ")[1:] {
		f, failed := parseText("known.proto", []byte(`syntax = "proto3"; package `+text))
		files, err = append(files, f), errors.Join(err, failed)
	}
	return files, err
}
