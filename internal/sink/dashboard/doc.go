// Package dashboard writes a web page with charts about captured traffic: requests and
// errors over time, the latency of each API, which clients write and read which topics, the
// versions that they use, and problems.
//
// A Ticket is the page of a report. It shares Problems and the Timeline, which has pictures of partitions and
// clients, with the live page.
//
// The page is a single file that works without a server and without scripts. It uses the
// colors of package view, with a light and a dark theme.
//
// # Design
//
// Templates write the charts as SVG, without a library, so that the page has about 100 kB
// and can be attached to a ticket.
package dashboard
