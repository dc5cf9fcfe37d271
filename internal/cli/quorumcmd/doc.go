// Package quorumcmd contains the commands that inspect a KRaft quorum.
package quorumcmd
