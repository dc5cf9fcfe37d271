package tool

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/kscope/kscope/internal/node/process"
)

// Python returns a command that runs a Python script with packages, which pip downloads once.
// They must include their dependencies.
func Python(ctx context.Context, packages []string, script string, args ...string) (*exec.Cmd, error) {
	dir, err := PythonPackages(ctx, packages...)
	if err != nil {
		return nil, err
	}
	cmd := exec.Command("python3", append([]string{"-c", script}, args...)...)
	cmd.Env = append(os.Environ(), "PYTHONPATH="+dir)
	return cmd, nil
}

// PythonPackages installs packages without their dependencies once, and returns their directory for PYTHONPATH.
func PythonPackages(ctx context.Context, packages ...string) (dir string, err error) {
	python, err := Path("python3")
	if err != nil {
		return "", err
	}
	version, err := exec.CommandContext(ctx, python, "--version").Output()
	if err != nil {
		return "", fmt.Errorf("python3 --version: %w", err)
	}
	// Lists that begin with the same package must not share a directory, and compiled packages are for one version of Python.
	list := sha256.Sum256(append(version, strings.Join(packages, " ")...))
	name := fmt.Sprintf("%s-%x", packages[0], list[:4])
	return Cached(ctx, filepath.Join("python", name), func(dir string) error {
		cmd := exec.Command(python, append([]string{"-m", "pip", "install", "--quiet", "--no-deps", "--target", dir}, packages...)...)
		if err := process.Run(ctx, cmd); err != nil {
			return fmt.Errorf("pip install %s: %w: %w", packages[0], ErrMissing, err)
		}
		return nil
	})
}
