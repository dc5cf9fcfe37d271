// Package logcmd contains the commands that read logs: log, and quorum tail.
package logcmd
