// Command engine compiles the playground's engine, so that it can be embedded in
// kscope:
//
//	go run ./cmd/engine internal/web/engine/built
package main
