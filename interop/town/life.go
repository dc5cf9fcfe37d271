package town

import (
	"time"

	"github.com/kscope/kscope/interop/apps"
)

// This file has the ordinary life of a town, for which nobody wants a warning.

func (p *planner) addDeploys() {
	for instances := 2; instances <= 3; instances++ {
		p.flow("rolling deploy", Topic{Partitions: 3, Old: true},
			Service{Instances: 2, Every: p.seconds(2, 4), Period: p.seconds(300, 700)},
			Service{Instances: instances, Library: p.fullLibrary(), Period: p.seconds(250, 600)})
	}
	t, _, r := p.flow("autoscaling", Topic{Partitions: 4, Old: true},
		Service{OneAck: true, Batch: 4}, Service{Instances: 2, Library: p.fullLibrary()})
	extra := *r
	extra.Period, extra.Length = p.seconds(400, 600), p.seconds(100, 150)
	p.reader(t, extra).Name = r.Name
	for range 2 {
		p.reader(p.oldTopic(), Service{Role: "steady", Instances: 2})
	}
	p.flow("standby members", Topic{Partitions: 1}, Service{}, Service{Instances: 3})
}

func (p *planner) addAbsentGroups() {
	const hour = 3600
	for range 3 {
		p.reader(p.oldTopic(), Service{Role: "abandoned", Idle: p.seconds(30*hour, 90*hour)})
	}
	p.reader(p.oldTopic(), Service{Role: "nightly job", Idle: p.seconds(5*hour, 20*hour)})
	trimmed := p.oldTopic()
	trimmed.Trimmed = true
	p.reader(trimmed, Service{Role: "abandoned before the log start", Idle: history})
	for _, period := range []time.Duration{p.seconds(90, 150), p.seconds(220, 300)} {
		p.reader(p.oldTopic(), Service{
			Role: "periodic job", Library: p.fullLibrary(), Period: period, Length: p.seconds(12, 20),
		})
	}
	p.reader(p.oldTopic(), Service{
		Role: "console consumer", NoCommits: true, Period: p.seconds(200, 400), Length: p.seconds(20, 60),
	})
}

func (p *planner) addLateReaders() {
	for range 2 {
		p.reader(p.oldTopic(), Service{Role: "rare commits", Commits: p.seconds(45, 65)})
		p.reader(p.oldTopic(), Service{Role: "no commits", NoCommits: true})
	}
	for _, r := range []Service{
		{Delay: p.seconds(20, 40), Library: p.fullLibrary()},
		{Delay: p.seconds(50, 70), Library: p.fullLibrary()},
		{Delay: p.seconds(90, 130), Library: apps.FranzGo, Seeks: true, Commits: time.Millisecond},
	} {
		p.flow("retry delay", Topic{Partitions: 1}, Service{Every: p.seconds(10, 25)}, r)
	}
	p.flow("long work", Topic{Partitions: 1},
		Service{Every: p.seconds(30, 50)}, Service{Work: p.seconds(8, 14), Library: p.fullLibrary()})
	p.flow("burst", Topic{Partitions: 2},
		Service{Batch: 60, Every: time.Second, Period: p.seconds(250, 500), Length: p.seconds(5, 8)},
		Service{Work: p.seconds(0.08, 0.13), Library: p.fullLibrary()})
}

func (p *planner) addOddRecords() {
	t, w, _ := p.flow("event times", Topic{Partitions: 3}, Service{Batch: 3, AgeSpread: p.seconds(300, 1200)}, Service{})
	p.writer(t, Service{
		Role: "backfill", Library: w.Library, Batch: 20, Age: 72 * time.Hour,
		Period: p.seconds(500, 700), Length: p.seconds(30, 50),
	})
	p.flow("hot key", Topic{Partitions: 3}, Service{HotKey: true, Batch: 4, Library: p.fullLibrary()}, Service{Instances: 2})
	p.flow("equal values", Topic{Partitions: 1}, Service{EqualValues: true, Instances: 2, Every: p.seconds(4, 8)}, Service{})
	brief := map[string]string{"retention.ms": "90000", "segment.ms": "30000"}
	p.flow("short retention", Topic{Partitions: 2, Config: brief}, Service{OneAck: true, Batch: 3}, Service{Instances: 2})
	p.flow("aborts", Topic{Partitions: 2},
		Service{Transactional: true, Library: p.fullLibrary(), Every: p.seconds(3, 6)},
		Service{Transactional: true, Library: p.fullLibrary()})

	compact := map[string]string{"cleanup.policy": "compact", "segment.ms": "60000"}
	t, _, _ = p.flow("compaction", Topic{Partitions: 1, Config: compact}, Service{Library: p.fullLibrary()}, Service{})
	p.add(Cache, Service{Role: "no group", Library: apps.FranzGo, Topic: t.Name, Period: p.seconds(200, 400)})

	t, _, r := p.flow("dead letters", Topic{Partitions: 2}, Service{}, Service{Instances: 2})
	r.DeadLetters = t.Name + ".dlq"
	p.Topics = append(p.Topics, &Topic{Name: r.DeadLetters, Partitions: 1})
}

// addTools comes after the readers of old topics, because nobody writes to its own.
func (p *planner) addTools() {
	p.reader(p.topic(Topic{Partitions: 1, Old: true}), Service{Role: "abandoned with its topic", Idle: history})
	p.writer(p.topic(Topic{Partitions: 2}), Service{Role: "unread topic", Instances: 2, Every: p.seconds(4, 8)})
	p.writer(p.topic(Topic{Partitions: 1}), Service{Role: "script", Period: p.seconds(50, 70), Length: time.Second})
	p.add(Exporter, Service{Role: "lag exporter", Library: apps.FranzGo, Every: p.seconds(15, 30)})
	p.add(Exporter, Service{Role: "admin page", Library: apps.FranzGo, Every: p.seconds(50, 90)})
	p.add(Probe, Service{Role: "health check", Library: "net", Instances: 2, Every: p.seconds(8, 15)})
}
