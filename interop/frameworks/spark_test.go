package frameworks_test

var spark = &program{
	jars: []string{"org.apache.spark:spark-sql_2.13:4.3.0", "org.apache.spark:spark-sql-kafka-0-10_2.13:4.3.0"},
	main: "Spark",
	flags: []string{
		"--add-opens=java.base/sun.nio.ch=ALL-UNNAMED", "--add-opens=java.base/java.nio=ALL-UNNAMED",
		"--add-opens=java.base/java.lang=ALL-UNNAMED", "--add-opens=java.base/java.lang.invoke=ALL-UNNAMED",
	},
}

func sparkScenarios() []scenario {
	return []scenario{{name: "spark-healthy", program: spark, play: microBatches, report: healthy(), doctor: healthy(), logged: healthy()}}
}

func microBatches(s *stage) {
	const batch = "Streaming query made progress"
	s.topic("out", 1)
	s.feed(s.topic("in", 2), nil)
	s.start(s.with("")...)
	s.await(2, batch)
	s.watchJob(20)
	s.await(7, batch)
}
