//go:build !linux

package trafficcmd

func useHugePages(int) {}
