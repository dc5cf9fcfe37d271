// Package mcpcmd has the command mcp, which offers other commands to coding agents.
//
// Each call of a tool runs kscope again, with arguments that this package has checked. So the results and
// errors equal the command's own, a call can be canceled, and nothing else reaches the protocol.
//
// Many commands take a file where they also take a text. Texts therefore go to stdin, or the command runs in an
// empty folder if a file has their name. All arguments follow "--".
package mcpcmd
