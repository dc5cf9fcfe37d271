// Package feed passes the packets of a test through the pipeline of traffic.
//
// It is not part of package synth, because then the tests of capture and exchange would compile that pipeline again.
package feed
