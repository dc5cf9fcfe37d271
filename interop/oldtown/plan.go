package oldtown

import (
	"fmt"
	"time"
)

// A moment is a time relative to the present, which is when the segments end and the clients take over.
type moment = time.Duration

const (
	day = 24 * time.Hour
	// dawn is when the busy topics and the commits of the active groups begin.
	dawn moment = -14 * time.Hour
	// forever is later than the end of any run.
	forever moment = 99 * day
	// delay is the time that a healthy consumer takes for a record.
	delay = 100 * time.Millisecond

	topicCount = 300
)

// plan has the topics and groups of a town.
type plan struct {
	topics []*topic
	groups []*group
}

func newPlan(abandoned int) *plan {
	p := &plan{}
	p.addFaults()
	p.addHealthy()
	p.addAbandoned(abandoned, p.addQuietTopics())
	return p
}

func (p *plan) addTopic(t topic) *topic {
	t.number = len(p.topics)
	p.topics = append(p.topics, &t)
	return &t
}

func (p *plan) addBusyTopic(name string, partitions int32, period time.Duration) *topic {
	return p.addTopic(topic{name: name, partitions: partitions, from: dawn, period: period, batchRecords: 1, padding: 100})
}

// addGroup adds a healthy group.
func (p *plan) addGroup(name string, t *topic) *group {
	g := &group{
		name: name, topic: t, interval: 5 * time.Second,
		isPresent: func(moment) bool { return true },
		reached:   func(_ int32, at moment) moment { return at - delay },
	}
	p.groups = append(p.groups, g)
	return g
}

func (p *plan) addFaults() {
	p.addGroup("billing", p.addBusyTopic("payments", 6, 2*time.Second)).poison(-20*time.Minute, forever)
	p.addGroup("search", p.addBusyTopic("products", 6, 2*time.Second)).poison(-8*time.Hour, 25*time.Minute)
	orders := p.addBusyTopic("orders", 12, 3*time.Second)
	p.addGroup("mailer", orders).stop(-15*time.Minute, forever)
	p.addGroup("invoicing", orders).stop(-6*time.Hour, 40*time.Minute)
	p.addGroup("analytics", p.addBusyTopic("clicks", 6, 2*time.Second)).halveSpeed(-30 * time.Minute)
}

func (p *plan) addHealthy() {
	const streams, jobs = 12, 3
	p.addGroup("ticker", p.addBusyTopic("ticks", 1, delay)).interval = delay
	for i := range streams {
		t := p.addBusyTopic(fmt.Sprintf("stream-%02d", i), []int32{6, 12}[i%2], 5*time.Second)
		p.addGroup(fmt.Sprintf("svc-%02d", i), t)
		p.addGroup(fmt.Sprintf("svc-%02d", i+streams), t)
		if i < jobs {
			p.addGroup(fmt.Sprint("job-", i), t).runHalfHourly(-time.Duration(4+9*i) * time.Minute)
		}
	}
}

// addQuietTopics fills the town with topics that get a batch a day or less, and returns the topics that once had readers.
func (p *plan) addQuietTopics() []*topic {
	p.addTopic(topic{name: "scratch", partitions: 6, from: -10 * day, period: day + time.Minute, batchRecords: 50, padding: 100})
	first := len(p.topics)
	p.addTopic(topic{name: "big", partitions: 12, from: -60 * day, period: day + time.Minute, batchRecords: 16, padding: 960})
	for i := range 3 { // with batches of 1 MB
		p.addTopic(topic{name: fmt.Sprint("fat-", i), partitions: 24, from: -9 * day, period: 3*day + time.Minute, batchRecords: 980, padding: 960})
	}
	for i := 0; len(p.topics) < topicCount; i++ {
		p.addTopic(topic{
			name: fmt.Sprintf("team-%03d", i), partitions: []int32{3, 6, 12, 6, 4}[i%5],
			from: -8*day - time.Duration(i)*time.Minute, period: day, batchRecords: 50, padding: 260,
		})
	}
	return p.topics[first:]
}

// addAbandoned adds groups that have left within the seven days for which brokers keep their offsets.
func (p *plan) addAbandoned(count int, topics []*topic) {
	for i := range count {
		p.addGroup(fmt.Sprintf("old-%03d", i), topics[i%len(topics)]).abandoned = -5*day + 3*day/time.Duration(count)*time.Duration(i)
	}
}
