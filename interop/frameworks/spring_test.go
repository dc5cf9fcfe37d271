package frameworks_test

var spring = &program{
	jars: []string{"org.slf4j:slf4j-api:2.0.17", "org.springframework.boot:spring-boot-starter:3.4.5", "org.springframework.kafka:spring-kafka:3.3.5"},
	main: "Spring",
}

func springScenarios() []scenario {
	return []scenario{
		{name: "spring-healthy", program: spring, play: twoListeners, report: healthy(), doctor: healthy(), logged: healthy()},
		{name: "spring-skip", program: spring, play: skippedRecord, report: expectation{`^warning: .* skipped spring-skip-in/0, offset 12: .* 10 times`}},
	}
}

// twoListeners runs two instances, of which one has no partition of the retry topics.
func twoListeners(s *stage) {
	s.feed(s.topic("in", 2), nil)
	s.start(s.with("retrying")...)
	s.await(1, "Started ")
	s.start(s.with("retrying")...)
	s.await(2, "Started ")
	s.watch(20)
}

// skippedRecord has a record for which the listener throws, until the default error handler skips it.
func skippedRecord(s *stage) {
	s.feed(s.topic("in", 1), map[int]string{12: "twelve"})
	s.start(s.with("plain")...)
	s.await(1, "processing 20")
}
