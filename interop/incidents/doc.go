// Package incidents causes problems on a real cluster of three nodes, records them, and checks that
// the rules of kscope report name the cause and the subject of each.
//
// A scene is a small application with one mistake, or with none. It works with franz-go, sarama,
// kafkajs, kafka-python and aiokafka, which keep their defaults except for the settings of the
// scene. Scenes run at the same time, with their own topics, groups and client ids. Then the nodes
// are restarted, stopped and killed while healthy applications of all libraries run.
//
// A few cases of package exam also run on this cluster.
//
// A scene with a mistake goes on until the report of the capture so far names it. The pauses in
// the scenes are the pace of their applications, and a busy machine only makes them longer.
//
// Each scene normally runs with one library. To run all with each library, and to keep the captures:
//
//	go test ./incidents -v -every-library -artifacts
//
// With -default-ids, the clients have the ids of their libraries, and so share them.
package incidents
