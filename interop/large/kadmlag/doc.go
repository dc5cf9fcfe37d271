// Command kadmlag prints the lag of all groups with the admin client of franz-go, which is the least that a lag monitor does.
//
//	kadmlag ADDR
package main
