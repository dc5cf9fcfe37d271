package messagecmd

import (
	"bufio"
	"cmp"
	"fmt"
	"slices"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/inspect/diff"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// isSchemaFile reports whether an argument is a .json file, with or without a version.
func isSchemaFile(arg string) bool {
	_, _, ok := env.SplitSchemaFile(arg)
	return ok
}

// comparedFile is one side of a comparison of two files. Each has its own codec, because both usually define
// the same message.
type comparedFile struct {
	schemaArgument
	codec *message.Codec
}

func (a *app) loadCompared(arg string) (*comparedFile, error) {
	file, err := readArgument(arg)
	if err != nil {
		return nil, err
	}
	c, err := catalog.Builtin().WithSchemas(slices.Concat(a.Schemas, file.files())...)
	if err != nil {
		return nil, err
	}
	a.NoteRefusals("", file.path)
	return &comparedFile{*file, message.New(c, "")}, nil
}

// stable returns the versions whose bytes must not change.
func (f *comparedFile) stable() schema.Versions {
	marked := f.schema
	if f.counterpart != nil && f.counterpart.Type == schema.Request { // only requests mark a version as unstable
		marked = f.counterpart
	}
	versions := f.schema.Valid
	if marked.LatestUnstable {
		versions.Hi = min(versions.Hi, marked.Valid.Hi-1)
	}
	return versions
}

// diffFiles compares two schema files: in the versions that the arguments name, or else in all versions.
func (a *app) diffFiles(args []string, output string) error {
	from, err := a.loadCompared(args[0])
	if err != nil {
		return err
	}
	to, err := a.loadCompared(args[1])
	if err != nil {
		return err
	}
	if from.suffix != "" || to.suffix != "" {
		return a.diffFileVersions(from, to, output)
	}
	defer a.warnOfIncompatible(from, to, from.stable())
	change := catalog.MessageDiff{
		Entry:   catalog.Entry{Name: to.schema.Name},
		From:    catalog.Span{Versions: from.schema.Valid, Unstable: from.schema.LatestUnstable},
		To:      catalog.Span{Versions: to.schema.Valid, Unstable: to.schema.LatestUnstable},
		Layouts: diff.Layouts(from.schema, to.schema),
	}
	switch output {
	case "page", "html":
		return a.fileComparison(from, to, change, output)
	case "json":
		return env.WriteJSON(a.Out, filesJSON(from, to, change))
	}
	w := bufio.NewWriter(a.Out)
	fmt.Fprintf(w, "%s -> %s\n", from.path, to.path)
	if len(change.Layouts) == 0 && change.From == change.To {
		writeDifferences(w, "  ", nil)
		return w.Flush()
	}
	writeChange(w, change)
	writeNewVersions(w, to.schema, from.schema.Valid)
	return w.Flush()
}

// diffFileVersions compares one version of each file. A version that only one argument has applies to both.
func (a *app) diffFileVersions(from, to *comparedFile, output string) error {
	var specs [2]*message.Spec
	for i, f := range []*comparedFile{from, to} {
		version, err := f.version(cmp.Or(f.suffix, from.suffix, to.suffix))
		if err != nil {
			return err
		}
		specs[i], err = f.codec.Spec(f.schema.Name, version)
		if err != nil {
			return err
		}
	}
	if v := specs[0].Version; v == specs[1].Version {
		defer a.warnOfIncompatible(from, to, from.stable().Intersect(schema.Versions{Lo: v, Hi: v}))
	}
	return a.writeComparison(specs[:1], specs[1:], output)
}

// fileComparison shows side by side the last version of each range that differs, and each new version with the
// one before it. If there is none, it shows the newest versions.
func (a *app) fileComparison(from, to *comparedFile, change catalog.MessageDiff, output string) error {
	type pair struct {
		older    *comparedFile
		from, to int16
	}
	var pairs []pair
	for _, l := range change.Layouts {
		pairs = append(pairs, pair{from, l.Versions.Hi, l.Versions.Hi})
	}
	for _, v := range newVersions(to.schema, from.schema.Valid) {
		pairs = append(pairs, pair{to, v - 1, v})
	}
	for _, f := range []*comparedFile{from, to} {
		if _, err := f.version(""); err != nil { // otherwise the built-in schema of a removed message would be shown
			return err
		}
	}
	if len(pairs) == 0 {
		pairs = []pair{{from, from.schema.Valid.Hi, to.schema.Valid.Hi}}
	}
	var left, right []*message.Spec
	for _, p := range pairs {
		older, err := p.older.codec.Spec(p.older.schema.Name, p.from)
		if err != nil {
			return err
		}
		newer, err := to.codec.Spec(to.schema.Name, p.to)
		if err != nil {
			return err
		}
		left = append(left, older)
		right = append(right, newer)
	}
	return a.comparison(left, right, output)
}

func filesJSON(from, to *comparedFile, change catalog.MessageDiff) any {
	added := []any{}
	for _, v := range newVersions(to.schema, from.schema.Valid) {
		added = append(added, map[string]any{"version": v, "differences": differencesJSON(schema.Compare(to.schema, v-1, to.schema, v))})
	}
	object := changeJSON(change)
	object["fromFile"] = from.path
	object["toFile"] = to.path
	object["newVersions"] = added
	return object
}

// warnOfIncompatible prints a warning for each range of the versions whose bytes the second file changes.
func (a *app) warnOfIncompatible(from, to *comparedFile, in schema.Versions) {
	for _, l := range diff.Incompatible(from.schema, to.schema, in) {
		a.Tell(fmt.Sprintf("warning: %s changes the bytes of version %s: %s", to.schema.Name, l.Versions, firstDifference(l)))
	}
}
