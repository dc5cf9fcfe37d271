package tool

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Build builds the kscope command, without the playground's engine, and returns
// its path in dir. The working directory must be in the interop module.
func Build(ctx context.Context, dir string) (path string, err error) {
	root, err := exec.CommandContext(ctx, "go", "list", "-m", "-f", "{{.Dir}}", "github.com/kscope/kscope").Output()
	if err != nil {
		return "", fmt.Errorf("go list: %w", err)
	}
	module := strings.TrimSpace(string(root))
	flags, err := os.ReadFile(filepath.Join(module, "cmd", "dist", "ldflags.txt"))
	if err != nil {
		return "", err
	}
	path = filepath.Join(dir, "kscope")
	cmd := exec.CommandContext(ctx, "go", "build", "-trimpath", "-pgo=auto", "-ldflags="+strings.TrimSpace(string(flags)), "-o", path, "./cmd/kscope")
	cmd.Dir = module
	if text, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("go build: %w\n%s", err, text)
	}
	return path, nil
}
