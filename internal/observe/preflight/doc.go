// Package preflight finds reasons not to use a method of observation, before a program starts.
//
// Some runtimes and options are incompatible with the variables that load the agent and the hooks: the
// program would fail, or print something else. [Inspect] looks for them in the command, in variables with
// options, in the scripts and option files that these name, and in the runtimes next to those scripts.
//
// It reads words and executes nothing, so it misses what a program computes. In case of doubt it reports a
// reason, because a method that is left out does no harm.
package preflight
