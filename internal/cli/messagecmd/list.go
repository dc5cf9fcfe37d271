package messagecmd

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/inspect/batchpage"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

func (a *app) listCommand() *cobra.Command {
	var output string
	lists := []string{"apis", "messages", "records", "releases", "errors", "rules", "clusters"}
	cmd := &cobra.Command{
		Use:   "list [apis|messages|records|releases|errors|rules|clusters]",
		Short: "list APIs, messages, releases, error codes, rules or clusters",
		Long: `list prints the APIs (the default), all messages, the records of internal
topics, the releases of Kafka, the error codes, or the rules of report and doctor.
--release limits the list to one release. JSON output has one object per line.

list clusters prints the names that stand for an address with its configs. Each
is a client's file NAME.properties in kscope/clusters of the configuration folder.

The KIND of a rule is damage for data loss, duplicates or reordering, harm for
delayed or refused records, problem for their causes, and advice for the rest.

The EFFECT of an API is "writes" if any of its requests can change the cluster.
For example, Fetch writes when a follower sends it, but not when a consumer
does.`,
		Example: `  kscope list
  kscope list messages --release 3.9
  kscope list errors -o json`,
		Args:      env.ArgCount(0, 1),
		ValidArgs: lists,
		RunE: func(_ *cobra.Command, args []string) error {
			c, err := a.Codec()
			if err != nil {
				return err
			}
			what := append(args, lists[0])[0]
			if slices.Contains([]string{"topics", "groups", "brokers"}, what) {
				return fmt.Errorf("%s are in a cluster; kscope describe ADDR %[1]s lists them", what)
			}
			if err := env.OneOf("list", what, lists); err != nil {
				return err
			}
			if what == "clusters" {
				return a.listClusters(output)
			}
			if what == "records" && output != "json" {
				defer a.Note("these are the formats of Kafka's internal records; kscope records ADDR TOPIC prints the records of a topic")
			}
			return a.writeRows(listRows(c, what), output)
		},
	}
	env.AddOutput(cmd, &output, []string{"table", "json"})
	return cmd
}

func (a *app) writeRows(rows *env.RowSet, output string) error {
	if output == "json" {
		return rows.JSON(a.Out)
	}
	return a.Table(rows.Cells())
}

func listRows(c *message.Codec, what string) *env.RowSet {
	switch what {
	case "releases":
		return listReleases(c.Catalog)
	case "errors":
		return listErrors(c)
	case "rules":
		return listRules()
	case "messages":
		rows := listMessages(c, func(catalog.Entry) bool { return true })
		all := catalog.Span{First: c.Catalog.Releases()[0].Release, Last: c.Catalog.Latest()}
		rows.Add(batchpage.Name, "batch", nil, batchpage.Versions, all.Releases())
		return rows
	case "records":
		return listMessages(c, isRecord)
	}
	return listAPIs(c)
}

// isRecord reports whether a message is the key or value of records in internal topics.
func isRecord(e catalog.Entry) bool {
	return slices.Contains([]schema.Type{schema.Metadata, schema.CoordinatorKey, schema.CoordinatorValue}, e.Type)
}

func listAPIs(c *message.Codec) *env.RowSet {
	r := &env.RowSet{Columns: env.Columns("KEY", "key", "API", "name", "VERSIONS", "versions", "RELEASES", "releases", "EFFECT", "effect", "PURPOSE", "purpose")}
	for _, api := range c.Catalog.APIs() {
		e := api.Request
		if c.Release != "" {
			then, err := c.Catalog.APIByName(strconv.Itoa(api.Key), c.Release)
			if err != nil {
				continue
			}
			e = then.Request
		}
		if len(e.Spans) > 0 {
			r.Add(api.Key, e.APIName(), versionsOf(e, c.Release), releasesOf(requestsOf(c, api.Key)...), effectOf(c.Catalog, api.Name), c.Catalog.Purpose(api.Name))
		}
	}
	return r
}

// apiEffect is the strongest effect of an API's requests. JSON has only that.
type apiEffect struct {
	strongest catalog.Effect
	mixed     bool // some requests only read
}

func effectOf(c *catalog.Catalog, api string) apiEffect {
	e := apiEffect{strongest: c.Effect(api)}
	for _, rule := range c.Effects(api) {
		e.mixed = e.mixed || rule.Effect != e.strongest
	}
	return e
}

// String returns the effect for people.
func (e apiEffect) String() string {
	if e.mixed {
		return "can write"
	}
	return string(e.strongest)
}

// MarshalJSON returns the effect as a string.
func (e apiEffect) MarshalJSON() ([]byte, error) { return json.Marshal(e.strongest) }

func listMessages(c *message.Codec, wanted func(catalog.Entry) bool) *env.RowSet {
	r := &env.RowSet{Columns: env.Columns("MESSAGE", "name", "TYPE", "type", "KEY", "key", "VERSIONS", "versions", "RELEASES", "releases")}
	for _, e := range c.Catalog.Messages() {
		if _, ok := e.At(c.Release); !ok || !wanted(e) {
			continue
		}
		var key any
		if e.Key != schema.NoKey {
			key = e.Key
		}
		r.Add(e.Name, string(e.Type), key, versionsOf(e, c.Release), releasesOf(e))
	}
	return r
}

// versionsOf returns the versions in a release, or in all releases if r is empty.
func versionsOf(e catalog.Entry, r catalog.Release) string {
	if span, ok := e.At(r); ok && r != "" {
		return span.Versions.String()
	}
	return e.Versions().String()
}

// requestsOf returns the requests of an API: one for each name that the API has had.
func requestsOf(c *message.Codec, key int) []catalog.Entry {
	return slices.DeleteFunc(slices.Clone(c.Catalog.Messages()), func(e catalog.Entry) bool {
		return e.Type != schema.Request || e.Key != key
	})
}

// releasesOf returns the range of the releases that have any of the entries.
func releasesOf(entries ...catalog.Entry) string {
	all := catalog.Span{First: entries[0].Spans[0].First, Last: entries[0].Newest().Last}
	for _, e := range entries {
		if first := e.Spans[0].First; first.Before(all.First) {
			all.First = first
		}
		if last := e.Newest().Last; all.Last.Before(last) {
			all.Last = last
		}
	}
	return all.Releases()
}

func listReleases(c *catalog.Catalog) *env.RowSet {
	r := &env.RowSet{Columns: env.Columns("RELEASE", "release", "IMPORTED", "imported", "APIS", "apis", "MESSAGES", "messages")}
	for _, info := range c.Releases() {
		apis, messages := 0, 0
		for _, e := range c.Messages() {
			if _, ok := e.At(info.Release); !ok {
				continue
			}
			messages++
			if e.Type == schema.Request {
				apis++
			}
		}
		r.Add(string(info.Release), info.Patch, apis, messages)
	}
	return r
}

func listRules() *env.RowSet {
	r := &env.RowSet{Columns: env.Columns("RULE", "rule", "SEVERITY", "severity", "KIND", "kind", "FOUND IN", "sources", "MEANING", "meaning")}
	for _, d := range report.Descriptions() {
		sources := lists.Map(d.Sources(), func(s report.Source) string { return s.Name })
		r.Add(d.Name, d.Severity.String(), d.Kind.String(), sources, d.Title)
	}
	return r
}

func listErrors(c *message.Codec) *env.RowSet {
	r := &env.RowSet{Columns: env.Columns("CODE", "code", "NAME", "name", "RETRIABLE", "retriable", "SINCE", "since", "MEANING", "meaning")}
	for _, e := range c.Catalog.Errors() {
		if c.Release != "" && c.Release.Before(e.Since) {
			continue
		}
		r.Add(int(e.Code), e.Name, e.Retriable, string(e.Since), e.Meaning)
	}
	return r
}
