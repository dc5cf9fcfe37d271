// Package nodecmd contains the commands that connect to a node or act as one: call, probe,
// conform and mock.
package nodecmd
