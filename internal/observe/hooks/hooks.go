package hooks

import (
	"embed"
	"os"
	"path/filepath"
	"strings"
)

//go:embed python/sitecustomize.py node/keylog.cjs
var files embed.FS

// Install writes the hooks to a folder, and returns the variables with which programs load them and
// append to keyLog.
func Install(dir, keyLog string) (env []string, err error) {
	if err := os.CopyFS(dir, files); err != nil {
		return nil, err
	}
	quoted := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace(filepath.Join(dir, "node", "keylog.cjs"))
	return []string{
		"KSCOPE_KEYLOG=" + keyLog,
		Prepend("PYTHONPATH", filepath.Join(dir, "python"), string(filepath.ListSeparator)),
		Prepend("NODE_OPTIONS", `--require "`+quoted+`"`, " "),
	}, nil
}

// Prepend returns a variable of the environment with a further value before those that it has.
func Prepend(name, value, separator string) string {
	if old := os.Getenv(name); old != "" {
		value += separator + old
	}
	return name + "=" + value
}
