package survey_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/fault"
	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/dev/testkit/testsize"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/diagnosis/report"
	"github.com/kscope/kscope/internal/survey"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/tape"
)

// elect begins the next leader epoch of a partition at an offset.
func (p *partition) elect(offset int64) { p.epochEnds = append(p.epochEnds, offset) }

// epochAt returns the leader epoch of an offset.
func (p *partition) epochAt(offset int64) (epoch int) {
	for epoch < len(p.epochEnds) && p.epochEnds[epoch] <= offset {
		epoch++
	}
	return epoch
}

func (c *cluster) epochEnds(r *mock.Request) object {
	return object{"topics": list(r.Body.Get("Topics"), func(t tape.Value) object {
		name := t.Get("Topic").Text()
		return object{"topic": name, "partitions": list(t.Get("Partitions"), func(v tape.Value) object {
			index := v.Get("Partition").Int()
			return object{"partition": index, "endOffset": c.topics[name][index].epochEnds[v.Get("LeaderEpoch").Int()]}
		})}
	})}
}

// linesOf returns the lines of a summary that have a word.
func linesOf(r *report.Report, word string) string {
	var all []string
	for line := range strings.SplitSeq(summary(r), "\n") {
		if strings.Contains(line, word) {
			all = append(all, line)
		}
	}
	return strings.Join(all, "\n")
}

func TestElectionBetweenPolls(t *testing.T) {
	for end, want := range map[int64]string{
		100: "",
		60:  "error records-lost: At least 40 acknowledged records were lost in orders/0: …offsets 60 to 99…",
	} {
		c := newCluster(t, "")
		p := c.topics["orders"][0]
		r, err := c.run(c.source(), 5, func(round int) {
			c.change(func() {
				switch round {
				case 1:
					p.leader = -1
				case 3: // the producers have refilled the log
					p.leader, p.end = 2, 130
					p.elect(end)
				}
			})
		})
		if err != nil {
			t.Fatal(err)
		}
		expect(t, linesOf(r, "records-lost"), want)
		if n := c.sent["OffsetForLeaderEpoch"]; n != 1 {
			t.Errorf("one election took %d requests", n)
		}
	}
}

func TestElectionInCommits(t *testing.T) {
	const lost = `error records-lost: At least 50 acknowledged records were lost in orders/0…offsets 950 to 999…Group "billing" had read them…`
	for name, c := range testsize.SampleMap(map[string]struct {
		end   int64 // of the first epoch
		epoch int   // in the later commits
		want  string
	}{
		"clean":                            {end: 1000, epoch: 1},
		"unclean":                          {end: 950, epoch: 1, want: lost},
		"a client repeats its first epoch": {end: 950},
	}, 2) {
		t.Run(name, func(t *testing.T) {
			s := newStory(t)
			s.topics["orders"][0].elect(c.end)
			s.play(func(s *story) {
				s.member("a", true)
				if s.now%20 == 0 {
					s.commitWith(s.now, c.epoch*min(s.now/1001, 1))
				}
			})
			expect(t, linesOf(s.ask(), "records-lost"), c.want)
		})
	}
}

func TestOutageInLeaderEpochs(t *testing.T) {
	const stuck, changed = "warning stalled: Group \"billing\" made no progress…", "notice node-down: Leaders changed at about …"
	for name, c := range map[string]struct {
		election int // the second
		want     []string
	}{
		"outage":                    {1000, []string{"warning stalled: Commits stopped when leaders changed, for 13…"}},
		"restart within a pause":    {1065, []string{stuck, changed}},
		"pause without an election": {0, []string{stuck}},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t)
			if c.election > 0 {
				s.topics["orders"][0].elect(int64(c.election))
			}
			s.play(func(s *story) {
				s.member("a", true)
				s.work(!s.in(1000, 1130))
			})
			r := s.ask()
			expect(t, strings.TrimSpace(linesOf(r, " stalled")+"\n"+linesOf(r, " node-down")), c.want...)
			expect(t, strings.Join(r.History().Unseen, "\n"), "which brokers were down (that needs access to the controllers)")
		})
	}
}

func TestNamedGroupIsComparedWithOthers(t *testing.T) {
	const from, to = lastSecond - 400, lastSecond - 270
	for name, c := range testsize.SampleMap(map[string]struct {
		billingPauses, mailerPauses bool
		want                        string
	}{
		"both pause":     {true, true, "warning stalled: Commits stopped together with those of 1 other group, for 13…"},
		"it is alone":    {true, false, `warning stalled: Group "billing" made no progress…`},
		"the other does": {false, true, ""},
	}, 2) {
		t.Run(name, func(t *testing.T) {
			s := newStory(t)
			mailer := s.addGroup("mailer")
			s.play(func(s *story) {
				s.member("a", true)
				s.work(!c.billingPauses || !s.in(from, to))
				if !c.mailerPauses || !s.in(from, to) {
					mailer.read("m", 0, lastSecond)
				}
			})
			expect(t, linesOf(s.checkNow(ofGroup("billing")), " stalled"), c.want)
			hasOthers := func(h *traffic.History) bool { return h.Bystanders != nil }
			if got := slices.ContainsFunc(s.recent(1, ofGroup("billing")), hasOthers); got != c.billingPauses {
				t.Errorf("other groups were read: %t", got)
			}
		})
	}
}

func TestSilentControllersBlameNoBroker(t *testing.T) {
	c := newCluster(t, "")
	c.topics["orders"][0].inSync = []any{1}
	c.holds = "ListPartitionReassignments"
	s := c.source()
	s.Config.Timeout = time.Second
	r, err := c.run(s, 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, summary(r), "error no-controller: …ListPartitionReassignments timed out at broker 2, which responds…", "warning under-replicated: …")
}

func TestProbeOfControllers(t *testing.T) {
	for code, want := range map[string]string{
		"REQUEST_TIMED_OUT":            "error no-controller: …DescribeQuorum timed out at broker 1…",
		"CLUSTER_AUTHORIZATION_FAILED": "",
	} {
		for _, groups := range [][]string{nil, {"billing"}} {
			r := faulty(t, func(s *survey.Source) { s.Quorum, s.Groups = time.Millisecond, groups }, fault.Rule{API: "DescribeQuorum", Error: code})
			expect(t, linesOf(r, "no-controller"), want)
		}
	}
}

func TestOutageRaisesNoMissingPermission(t *testing.T) {
	c := newCluster(t, "")
	c.hidesOthers = true
	c.watch(c.source(), 5, func(v service, round int) {
		expect(t, linesOf(v.Report, "permission"), "notice not-checked: …Describe on the group…")
		c.change(func() { c.loading = round < 3 })
	})
}

func TestManyStatusTopics(t *testing.T) {
	for topics, want := range map[int]string{
		60:   `… task-failed: …"c0059-0"…`,
		1030: `notice not-checked: …too many topics have "status" in their names…`,
	} {
		c, _, s := withLog(t, 0)
		c.topics = map[string][]*partition{}
		c.groups = map[string]*group{"workers": {"classic", "Stable", "", nil, [][]any{{}}}}
		for i := range topics {
			name, state, p := fmt.Sprintf("c%04d", i), "RUNNING", &partition{leader: 1, replicas: []any{1}, inSync: []any{1}}
			if i == topics-1 {
				state = "FAILED"
			}
			p.store(0, []byte("status-task-"+name+"-0"), []string{`{"state":"` + state + `","worker_id":"workers-0"}`})
			c.topics["connect-status-"+name] = []*partition{p}
		}
		s.TimeLag = false
		r := report.New(codec, "4.4")
		if err := c.runWith(s, 1, nil, r); err != nil {
			t.Fatal(err)
		}
		expect(t, linesOf(r, "task-failed")+linesOf(r, "not-checked"), want)
	}
}

// TestTransactionWaitsForBroker has a transaction that stays open from a round on. Broker 2 has a replica of its partition, and leaves the
// cluster in round 60.
func TestTransactionWaitsForBroker(t *testing.T) {
	for opens, want := range testsize.SampleMap(map[int]string{58: "node-down", 5: "", 110: ""}, 2) {
		c, p, s := withLog(t, 0)
		c.groups = nil
		p.write(plain, values(20, "x")...)
		c.events(s, 150, func(v service, round int) {
			switch round {
			case opens:
				p.write(plain, values(10, "x")...)
				p.holds, c.denied["DescribeTransactions"] = 10, "TRANSACTIONAL_ID_AUTHORIZATION_FAILED"
			case 60:
				delete(c.addrs, 2)
				p.inSync = []any{1}
			case 150:
				f := lists.Find(v.Incidents().Rows(), func(f finding.Row) bool { return f.Rule == "open-transaction" })
				if f.Finding == nil || f.EffectOf() != want {
					t.Errorf("opened in round %d: want an effect of %q, got\n%s", opens, want, summary(v.Report))
				}
				if has := strings.Contains(summary(v.Report), "A transaction waits for broker 2"); has != (want != "") {
					t.Errorf("opened in round %d: got\n%s", opens, summary(v.Report))
				}
			}
		})
	}
}

// The transaction has begun at some time in the 40 s after the poll that has missed broker 2.
func TestTransactionThatIsSeenLateWaitsForBroker(t *testing.T) {
	c, p, s := withLog(t, 0)
	c.groups, c.poll, c.denied["DescribeTransactions"] = nil, 40, "TRANSACTIONAL_ID_AUTHORIZATION_FAILED"
	p.write(plain, values(20, "x")...)
	c.events(s, 6, func(v service, round int) {
		switch round {
		case 3:
			delete(c.addrs, 2)
			p.inSync = []any{1}
		case 4:
			p.write(plain, values(10, "x")...)
			p.holds = 10
		case 6:
			if text := summary(v.Report); !strings.Contains(text, "and a transaction waits") {
				t.Errorf("got\n%s", text)
			}
		}
	})
}

func TestTransactionNamesBrokerThatWasDown(t *testing.T) {
	c, p, s := withLog(t, 0)
	p.write(plain, values(20, "x")...)
	c.groups, c.txn, p.holds, p.inSync = nil, "pay", 10, []any{1}
	delete(c.addrs, 2)
	expect(t, linesOf(afterTwentyRounds(t, s), "open-transaction"), "warning open-transaction: …Its producer may wait for broker 2…")
}

// TestElectionsWithoutInternalTopics has a user who may only see one topic and its group.
func TestElectionsWithoutInternalTopics(t *testing.T) {
	for name, change := range map[string]func(*survey.Source){
		"the cluster": func(*survey.Source) {},
		"a group":     ofGroup("billing"),
		"no records":  func(s *survey.Source) { s.FetchLimit = 0 },
	} {
		t.Run(name, func(t *testing.T) {
			s := newStory(t)
			s.topics["orders"][0].elect(1000)
			s.play(healthy)
			s.topics = map[string][]*partition{"orders": s.topics["orders"]}
			r := s.ask(change)
			_, notices := finding.Urgent(r.Incidents())
			expect(t, strings.Join(report.Hints(notices), "\n"), "Leaders changed at about …, as when brokers stop or return")
			expect(t, strings.Join(r.Verdict().Limits, " "), "…Not checked: which brokers were down (…")
		})
	}
}
