// Package frameworks has tests that run real applications of the frameworks, healthy and broken, and check what
// kscope report, doctor and error print about them.
//
// TestRecordings checks report with the captures in testdata, and needs only Go. TestLive runs the applications,
// which takes about a minute for each, and so only with the flag -live (make frameworks). With -record it replaces the
// captures, and with -keep it leaves captures, logs and outputs in a folder. TestSettings also needs -live,
// because it reads the jars of the frameworks. So does TestDebezium, which compares the rows that kscope
// reads in the topic of a real Debezium with those in its PostgreSQL, and needs Debian's package postgresql.
// TestLatestIsTheTable does that after random changes, with truncates and with large columns that updates lack.
//
// TestPipeline needs the same, and Python. It runs PostgreSQL, Debezium, a file sink and Quix Streams for the time of -healthy,
// then causes faults, and applies the fixes that doctor prints. With -record, it saves the checks that the scripts of cmd/kscope read.
//
// A framework has a program, which is its jars and perhaps a source in the folder java, and a file with its
// scenarios. The name of a scenario is also that of its group, and the prefix of its topics.
package frameworks
