// Package engine builds the script that runs package session in a browser.
//
// The script is a single file, because pages that are opened as files can load
// scripts but cannot use fetch. It contains the WebAssembly module (cmd/playground,
// compressed and in base64), Go's script for running it, and a loader that starts
// both in a worker, so that the page stays responsive.
//
// make build compiles the module with Pack and then embeds it in kscope (build tag
// engine). Programs that are built without the tag do not contain it.
package engine
