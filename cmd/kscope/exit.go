package main

import (
	"context"
	"errors"
	"strings"
)

// Exit codes.
const (
	exitFine   = 0
	exitDamage = 1 // the input is damaged, or a check failed
	exitUse    = 2 // incorrect usage, an unreachable node, or another error

	exitInterrupted = 130 // by Ctrl-C; 128 + SIGINT, as in shells
)

// errDamage ends a command that has already reported the damage.
var errDamage = errors.New("the input is damaged")

// finish prints the error of a command and returns the exit code.
func (a *app) finish(err error) int {
	switch {
	case err == nil:
		return exitFine
	case errors.Is(err, errDamage):
		return exitDamage
	case errors.Is(err, context.Canceled):
		a.tell("kscope: interrupted")
		return exitInterrupted
	}
	// Some errors of the system and of flags have several lines.
	a.tell("kscope: " + strings.Join(strings.Fields(err.Error()), " "))
	if hint := hintFor(err); hint != "" {
		a.tell("hint: " + hint)
	}
	return exitUse
}
