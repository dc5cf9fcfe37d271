package main

import (
	"os"

	"github.com/kscope/kscope/internal/cli"
)

func main() { os.Exit(cli.Main()) }
