// Package site generates and serves the web reference.
//
// Deprecated: The package keeps existing programs working and gets no new features. Use
// kscope site and kscope serve.
package site
