package proto

import (
	"bytes"
	"cmp"
	"compress/gzip"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/bufbuild/protocompile/parser"
	"github.com/bufbuild/protocompile/reporter"
	protobuf "google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/types/descriptorpb"

	"github.com/kscope/kscope/internal/base/lazy"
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
	root, byPath := files[len(files)-1], map[string]*file{}
	var missing []string
	for _, f := range files {
		byPath[f.GetName()] = f
	}
	for i := 0; i < len(files); i++ { // imports extend the list
		for _, path := range files[i].Dependency {
			if _, seen := byPath[path]; seen {
				continue
			}
			byPath[path] = nil
			if len(byPath) > MaxFiles {
				return nil, fmt.Errorf("the schema imports more than %d files", MaxFiles)
			}
			more, err := b.importFiles(path, imported)
			if err != nil {
				return nil, err
			}
			if more == nil && !strings.HasPrefix(path, "google/protobuf/") {
				missing = append(missing, path)
			}
			if files = append(files, more...); more != nil {
				byPath[path] = more[len(more)-1]
			}
		}
	}
	s, err := compile(effective(root, byPath), files, missing)
	if err != nil {
		return nil, err
	}
	s.Flaws = slices.Concat(b.flaws, s.Flaws)
	return s, nil
}

// effective returns the file that the indexes of messages refer to. As in Confluent's serializers,
// a file without messages stands for its only public import.
func effective(f *file, byPath map[string]*file) *file {
	for range MaxFiles { // imports can form a cycle
		if len(f.MessageType) > 0 || len(f.PublicDependency) != 1 {
			break
		}
		i := int(f.PublicDependency[0])
		if i < 0 || i >= len(f.Dependency) || byPath[f.Dependency[i]] == nil {
			break
		}
		f = byPath[f.Dependency[i]]
	}
	return f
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
	f, flaws, err := parseText(name, data)
	b.flaws = append(b.flaws, flaws...)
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

// The parser only supports edition 2023. Edition 2024 has the same encoding, and more keywords.
var (
	edition2024  = lazy.Compile(`(\bedition\s*=\s*["'])2024`)
	visibility   = lazy.Compile(`\b(?:export|local)(\s+(?:message|enum)\s+[\w/])`)
	optionImport = lazy.Compile(`\b(import\s+)option\b`)
)

// parseText parses a file. The flaws are errors that leave the rest of it usable.
func parseText(name string, text []byte) (_ *file, flaws []string, _ error) {
	if bytes.Contains(text, []byte("edition")) {
		text = edition2024().ReplaceAll(text, []byte("${1}2023"))
		text = optionImport().ReplaceAll(visibility().ReplaceAll(text, []byte("     $1")), []byte("$1      "))
	}
	tree, err := parser.Parse(name, bytes.NewReader(text), reporter.NewHandler(nil))
	if err != nil {
		return nil, nil, err
	}
	collect := func(err reporter.ErrorWithPos) error {
		flaws = append(flaws, err.Error())
		return nil
	}
	result, _ := parser.ResultFromAST(tree, false, reporter.NewHandler(reporter.NewReporter(collect, nil))) // collect has the errors
	return result.FileDescriptorProto(), flaws, nil
}

// knownFiles returns the files of known.proto, and descriptor.proto.
func knownFiles() (files []*file, err error) {
	for _, text := range strings.Split(knownText, "\npackage ")[1:] {
		f, _, failed := parseText("known.proto", []byte(`syntax = "proto3"; package `+text))
		files, err = append(files, f), errors.Join(err, failed)
	}
	own, failed := descriptorFile()
	return append(files, own), errors.Join(err, failed)
}

func descriptorFile() (*file, error) {
	//lint:ignore SA1019 The replacement, package protodesc, would enlarge the program.
	packed, _ := new(file).Descriptor()
	r, err := gzip.NewReader(bytes.NewReader(packed))
	if err != nil {
		return nil, err
	}
	data, err := io.ReadAll(r)
	f := new(file)
	return f, cmp.Or(err, protobuf.Unmarshal(data, f))
}
