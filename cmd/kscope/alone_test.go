package main

import (
	"os"
	"os/exec"
	"testing"
)

// alone runs the body of a test in a process of its own. Cobra keeps each command that this process has built, so that
// a test which forces garbage collections would take most of its time for those of the other tests.
func alone(t *testing.T, body func(*testing.T)) {
	const variable = "KSCOPE_TEST_ALONE"
	if os.Getenv(variable) != "" {
		body(t)
		return
	}
	program, err := os.Executable()
	check(t, err)
	cmd := exec.CommandContext(t.Context(), program, "-test.run=^"+t.Name()+"$")
	cmd.Env = append(os.Environ(), variable+"=1")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%v\n%s", err, out)
	}
}
