// Package wireshark writes a dissector for Wireshark in Lua. It shows the requests and
// responses of one release, or of all releases.
//
// Its file begins with the layouts of all messages as text. Then follow fields.lua, which
// executes them in the same way as package tape, and packets.lua, which finds the messages. They
// run in Lua 5.2, which Wireshark used up to version 4.2, and in later ones.
package wireshark
