package main

import (
	"context"
	"os"
)

func main() { os.Exit(run()) }

func run() int {
	a := &app{in: os.Stdin, out: newScreen(os.Stdout), err: newScreen(os.Stderr), overdue: make(chan struct{}, 1)}
	done := make(chan error, 1)
	go func() { done <- a.root().Execute() }()
	var err error
	select {
	case err = <-done:
	case <-a.overdue:
		err = context.Canceled
	}
	return a.finish(err)
}
