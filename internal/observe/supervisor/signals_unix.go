//go:build unix

package supervisor

import (
	"os"
	"os/signal"
	"syscall"
)

// Notify sends the signals that are meant for the program to a channel. Those that are ignored, as
// under nohup, stay so, and the program inherits that.
func Notify(c chan<- os.Signal) {
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGTERM, syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGALRM, syscall.SIGWINCH} {
		if !signal.Ignored(s) {
			signal.Notify(c, s)
		}
	}
}
