package messagecmd

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/protocol/facts/schemafile"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/schema"
)

// schemaArgument is an argument such as MyRequest.json@2.
type schemaArgument struct {
	path        string
	suffix      string // "@2", or ""
	schema      *schema.Message
	counterpart *schema.Message // the response of a request or the request of a response, if that is beside it
	companions  []string        // the files of the counterpart and of headers
}

// loadArgument makes the schema in an argument such as MyRequest.json@2 a part of the catalog, and
// returns the message as Resolve accepts it. For a request whose response is in the same folder,
// that is the API. Other arguments are returned as they are.
func (a *app) loadArgument(arg string) (string, error) {
	if !isSchemaFile(arg) {
		return arg, nil
	}
	f, err := readArgument(arg)
	if err != nil {
		return "", err
	}
	version, err := f.version(f.suffix)
	if err != nil {
		return "", err
	}
	a.SchemaArguments = f.files()
	if other := f.counterpart; other != nil && other.Type == schema.Response && other.Valid.Has(version) {
		return f.schema.APIName() + f.suffix, nil
	}
	return f.schema.Name + f.suffix, nil
}

// readArgument reads a schema, and the files beside it that its encoding can depend on.
func readArgument(arg string) (*schemaArgument, error) {
	path, suffix, _ := env.SplitSchemaFile(arg)
	m, err := schemafile.ReadFile(path)
	if err != nil {
		return nil, err
	}
	f := &schemaArgument{path: path, suffix: suffix, schema: m, companions: companions(path, m)}
	for _, file := range f.companions {
		other, err := schemafile.ReadFile(file)
		if err != nil {
			return nil, err
		}
		if other.Type == schema.Header {
			continue
		}
		if other.APIKey != m.APIKey {
			return nil, fmt.Errorf("%s has the API key %d, but %s has %d", path, m.APIKey, file, other.APIKey)
		}
		f.counterpart = other
	}
	return f, nil
}

// files returns the paths of all schemas that the argument loads.
func (f *schemaArgument) files() []string { return append(slices.Clone(f.companions), f.path) }

// version returns the version that a suffix such as "@2" selects; without one, that is the newest stable version.
func (f *schemaArgument) version(suffix string) (int16, error) {
	m := f.schema
	_, version, err := message.SplitVersion(m.Name + suffix)
	if err != nil {
		return 0, err
	}
	if m.Valid.Empty() {
		return 0, fmt.Errorf("%s: %s has no valid versions", f.path, m.Name)
	}
	if version < 0 {
		return catalog.Span{Versions: m.Valid, Unstable: m.LatestUnstable}.Stable(), nil
	}
	if !m.Valid.Has(int16(version)) { // otherwise the built-in schema would be used
		return 0, fmt.Errorf("%s: %s has no version %d, only %s", f.path, m.Name, version, m.Valid)
	}
	return int16(version), nil
}

// companions returns the files beside a request or response that its encoding can depend on.
func companions(path string, m *schema.Message) (files []string) {
	add := func(names ...string) {
		if file := beside(path, names); file != "" {
			files = append(files, file)
		}
	}
	counterparts := map[schema.Type]schema.Type{schema.Request: schema.Response, schema.Response: schema.Request}
	if other, ok := counterparts[m.Type]; ok {
		// A project can name the files after something else than their messages.
		byFile := strings.Replace(strings.ToLower(stem(path)), string(m.Type), string(other), 1)
		add(byFile, m.APIName()+string(other))
	}
	if len(m.Headers) > 0 {
		add("RequestHeader")
		add("ResponseHeader")
	}
	return files
}

// beside returns another .json file in the folder of path that has the first possible name, or "". Case and
// separators do not matter, because Redpanda, for example, has produce_request.json for ProduceRequest.
func beside(path string, names []string) string {
	dir := filepath.Dir(path)
	entries, _ := os.ReadDir(dir) // the file can be shown without its companions
	for _, name := range names {
		for _, e := range entries {
			isOther := e.Name() != filepath.Base(path) && strings.EqualFold(filepath.Ext(e.Name()), ".json")
			if isOther && strings.EqualFold(unseparated(stem(e.Name())), unseparated(name)) {
				return filepath.Join(dir, e.Name())
			}
		}
	}
	return ""
}

// stem returns the name of a file without its folder and extension.
func stem(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }

func unseparated(name string) string {
	return strings.NewReplacer("_", "", "-", "", ".", "", " ", "").Replace(name)
}
