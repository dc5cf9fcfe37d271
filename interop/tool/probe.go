package tool

import (
	"fmt"
	"os/exec"
	"regexp"
	"strconv"
)

// leastJava is the oldest release of Java for the tests. The TLS alerts that they expect from a broker depend on it.
const leastJava = 25

var javaRelease = regexp.MustCompile(`(?m)(?:version "|^javac )(\d+)`)

// probe returns an error if a command exists, but does not work. macOS has such commands for Java and Python, and
// Windows for Python: they only report that the real one is missing.
func probe(name, path string) error {
	switch name {
	case "java", "javac":
		out, err := exec.Command(path, "-version").CombinedOutput()
		m := javaRelease.FindSubmatch(out)
		if err != nil || m == nil {
			return fmt.Errorf("working command %s: %w", name, ErrMissing)
		}
		if release, _ := strconv.Atoi(string(m[1])); release < leastJava { // Java 8 calls itself 1.8
			return fmt.Errorf("command %s of Java %d or newer: %w", name, leastJava, ErrMissing)
		}
	case "python3":
		if exec.Command(path, "--version").Run() != nil {
			return fmt.Errorf("working command %s: %w", name, ErrMissing)
		}
	}
	return nil
}
