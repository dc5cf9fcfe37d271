// Package sitecmd contains the commands of the web reference: site and serve.
package sitecmd
