package main

import (
	"strconv"

	"github.com/spf13/cobra"

	"github.com/kscope/kscope/explain"
	"github.com/kscope/kscope/internal/prose/near"
)

// complete makes the shell complete the values of a flag.
func complete(cmd *cobra.Command, flag string, words []string) {
	must(cmd.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp)))
}

// must panics on errors that only a bug in this package can cause.
func must(err error) {
	if err != nil {
		panic(err)
	}
}

func (a *app) releaseNames(prefix string) []string {
	c, err := a.codec()
	if err != nil {
		return nil
	}
	var names []string
	for _, r := range c.Catalog.Releases() {
		names = append(names, string(r.Release))
	}
	return near.Beginning(prefix, names)
}

// completeMessages completes the name of a message, or its version after an @.
func (a *app) completeMessages(args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
	c, err := a.codec()
	if err != nil || len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	return c.Complete(toComplete), cobra.ShellCompDirectiveNoFileComp
}

func (a *app) completeAs(cmd *cobra.Command) {
	must(cmd.RegisterFlagCompletionFunc("as", func(_ *cobra.Command, _ []string, toComplete string) ([]string, cobra.ShellCompDirective) {
		c, err := a.codec()
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		return explain.New(c).Complete(toComplete), cobra.ShellCompDirectiveNoFileComp
	}))
}

func (a *app) completeErrors(args []string, toComplete string) ([]string, cobra.ShellCompDirective) {
	c, err := a.codec()
	if err != nil || len(args) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	var names []string
	for _, e := range c.Catalog.Errors() {
		names = append(names, e.Name, strconv.Itoa(int(e.Code)))
	}
	return near.Beginning(toComplete, names), cobra.ShellCompDirectiveNoFileComp
}
