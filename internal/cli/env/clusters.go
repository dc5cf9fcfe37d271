package env

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/kscope/kscope/client/javaconf"
	"github.com/kscope/kscope/internal/base/lazy"
	"github.com/kscope/kscope/internal/base/text/prose"
)

// ClusterVariable is an environment variable with the cluster for commands that lack an address.
const ClusterVariable = "KSCOPE_CLUSTER"

// NamedCluster is a file with the settings of a client in the folder of clusters.
type NamedCluster struct {
	Name, File string
	others     []string // further files with this name
}

// clusterEndings are the extensions of the files of clusters.
func clusterEndings() []string { return []string{".properties", ".yml", ".yaml", ".env"} }

// isClusterName is false for a path, a flag, a list and an address with a port.
func isClusterName(name string) bool {
	for i, r := range name {
		canBegin := unicode.IsLetter(r) || unicode.IsNumber(r) || r == '_'
		if !canBegin && (i == 0 || !unicode.IsMark(r) && !strings.ContainsRune(".@+ -", r)) {
			return false
		}
	}
	return name != ""
}

// ClusterFolders returns the folders with the files of clusters, which need not exist. The last one is the folder on Linux,
// which works on all systems. macOS and Windows have a folder of their own before it.
func ClusterFolders() ([]string, error) {
	own, err := os.UserConfigDir()
	common := os.Getenv("XDG_CONFIG_HOME")
	if home, err := os.UserHomeDir(); common == "" && err == nil {
		common = filepath.Join(home, ".config")
	}
	var all []string
	for _, dir := range slices.Compact([]string{own, common}) {
		if filepath.IsAbs(dir) {
			all = append(all, filepath.Join(dir, "kscope", "clusters"))
		}
	}
	if all == nil {
		return nil, cmp.Or(err, errors.New("the folder for configs has no absolute path"))
	}
	return all, nil
}

// ClusterNamed returns the cluster with a name, or nil.
func ClusterNamed(name string) *NamedCluster {
	folders, _ := ClusterFolders() // kscope list clusters reports the error
	return clusterInFolders(folders, name)
}

// clusterInFolders returns the cluster of the first folder that has a name, or nil.
func clusterInFolders(folders []string, name string) *NamedCluster {
	if !isClusterName(name) {
		return nil
	}
	for _, dir := range folders {
		var files []string
		for _, ending := range clusterEndings() {
			file := filepath.Join(dir, name+ending)
			if _, err := os.Lstat(file); err == nil { // a broken link must not turn the name into a host
				files = append(files, file)
			}
		}
		if files != nil {
			return &NamedCluster{name, files[0], files[1:]}
		}
	}
	return nil
}

// Clusters returns the clusters in the order of their files.
func Clusters() ([]NamedCluster, error) {
	folders, err := ClusterFolders()
	if err != nil {
		return nil, err
	}
	return clustersInFolders(folders)
}

func clustersInFolders(folders []string) (all []NamedCluster, err error) {
	for _, dir := range folders {
		entries, failed := os.ReadDir(dir)
		if !errors.Is(failed, fs.ErrNotExist) {
			err = errors.Join(err, failed)
		}
		for _, e := range entries {
			c := clusterInFolders(folders, strings.TrimSuffix(e.Name(), filepath.Ext(e.Name())))
			if c != nil && c.File == filepath.Join(dir, e.Name()) {
				all = append(all, *c)
			}
		}
	}
	return all, err
}

// ClusterNames returns the names of the clusters, as far as the folder can be read.
func ClusterNames() (names []string) {
	all, _ := Clusters() // kscope list clusters reports the error
	for _, c := range all {
		names = append(names, c.Name)
	}
	return names
}

// ClusterSummary has the settings of a cluster that are no secrets.
type ClusterSummary struct {
	Addresses string // with ports, separated by commas
	Protocol  string
	Mechanism string // "" without SASL
	Registry  string // its URL, or ""
}

// Summary reads the file. It opens no key store of the brokers. With an error that is [javaconf.ErrUnclear], the
// addresses are valid.
func (c *NamedCluster) Summary() (s ClusterSummary, err error) {
	if len(c.others) > 0 { // they can differ in TLS
		return s, fmt.Errorf("cluster %s: %s has the same name as %s; keep only one file for each name", c.Name, c.File, prose.List(c.others))
	}
	file, err := javaconf.Load(c.File)
	if err != nil {
		return s, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	registry, _ := file.Registry() // the commands that need it report the error
	s.Registry = withoutCredentials(registry.URLs)
	protocol, unclear := file.Protocol()
	if unclear != nil && !errors.Is(unclear, javaconf.ErrUnclear) {
		return s, fmt.Errorf("cluster %s: %w", c.Name, unclear)
	}
	p := file.Translate()
	s.Protocol = cmp.Or(protocol, "PLAINTEXT")
	if strings.HasPrefix(s.Protocol, "SASL_") {
		s.Mechanism = mechanismIn(p)
	}
	p.Set("security.protocol", "PLAINTEXT", c.File)
	cfg, err := p.Config()
	if err != nil {
		return s, fmt.Errorf("cluster %s: %w", c.Name, err)
	}
	s.Addresses = strings.Join(cfg.Bootstrap, ",")
	if s.Addresses == "" {
		return s, fmt.Errorf("cluster %s: %s has no bootstrap.servers", c.Name, c.File)
	}
	if unclear != nil {
		return s, fmt.Errorf("cluster %s: %w", c.Name, unclear)
	}
	return s, nil
}

// mechanismIn returns sasl.mechanism. Another value than a mechanism can be a secret from a variable or the next line.
func mechanismIn(p *javaconf.Properties) string {
	value, _ := p.Get("sasl.mechanism")
	if value = strings.ToUpper(cmp.Or(value, "GSSAPI")); !slices.Contains(mechanisms(), value) {
		return "unknown"
	}
	return value
}

// withoutCredentials returns some URLs without the parts that can have credentials. In an invalid one, any part can.
func withoutCredentials(urls []string) string {
	text := userInfo().ReplaceAllString(strings.Join(urls, ","), "$1")
	if i := strings.IndexAny(text, "?#;= \n"); i >= 0 {
		text = text[:i]
	}
	if text != "" && !urlList().MatchString(text) {
		return "invalid"
	}
	return text
}

var urlList = lazy.Compile(`^((\w+://)?([\pL\pN_.-]+|\[[\w:.%]+\])(:\d{1,5})?(/[\w./~-]*)?(,|$))+$`)

var userInfo = lazy.Compile(`^(\w+://)?.*@`)
