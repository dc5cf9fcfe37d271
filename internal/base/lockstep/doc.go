// Package lockstep runs tasks that wait for requests, and collects the requests of all tasks into waves.
//
// A task is ordinary code that waits for one request after another. Only one task runs at a time, so tasks need no locks.
// When all of them wait, their requests are served together. The number of waves is therefore that of the longest task, and
// the order of all steps does not depend on how long a request takes.
package lockstep
