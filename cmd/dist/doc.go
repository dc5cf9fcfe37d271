// Command dist builds the archives of a release:
//
//	go run ./cmd/dist -version v1.0.0 dist
//	go run ./cmd/dist -version v1.0.0 dist linux/amd64 windows/arm64
//
// Each archive contains kscope with the playground, shell completions, manual pages, and
// the licenses of kscope and of the modules in it. The file checksums.txt is in the format
// of sha256sum.
//
// The same source gives the same bytes in every folder, with the same version of Go. All
// files have the time in the variable SOURCE_DATE_EPOCH, or that of 1980-01-01.
//
// # Design
//
// Archives are packed in Go, because the options of tar and zip for reproducible archives
// differ between systems, and compressed data between versions of gzip. The manual pages
// come from the generator of cobra, which needs large libraries, so only the kscope that
// this command runs contains it (build tag man).
package main
