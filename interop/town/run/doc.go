// Command run builds a town, plants faults, and grades kscope. Package town describes the method.
//
//	go run ./town/run -seed 7 -keep DIR   a whole run, of about 15 minutes
//	go run ./town/run -day -keep DIR      a quiet day and three faults, with the alerts of Prometheus
//	go run ./town/run -grade DIR          grade a kept run again, without a cluster
//	go run ./town/run -hold               run a healthy town until Ctrl-C, and print its address
//
// It exits with 1 if a goal is missed.
package main
