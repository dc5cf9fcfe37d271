package survey_test

import (
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/dev/testkit/testsize"
)

// alertsIn returns the events of a watch that are more than notices.
func alertsIn(events string) string {
	return strings.Join(regexp.MustCompile(`(?m)^.* (warning|error) .*`).FindAllString(events, -1), "\n")
}

func TestLengthOfAnOutageDecides(t *testing.T) {
	for _, interval := range []int{15, 60} {
		for seconds, want := range map[int][]string{
			75:  nil,
			300: {"…: change … error node-down: Broker 2 at … is down since about …"},
		} {
			t.Run(fmt.Sprint(seconds, " s, every ", interval), func(t *testing.T) {
				c := newCluster(t, "")
				c.poll = interval
				addr := c.addrs[2]
				events := c.events(c.source(), 420/interval, func(_ service, round int) {
					isGone := round*interval >= 60 && round*interval < 60+seconds
					c.addrs[2] = addr
					for i := range c.topics["orders"] {
						c.topics["orders"][i] = replicated(1)
						if isGone {
							delete(c.addrs, 2)
							c.topics["orders"][i].inSync = []any{1}
						}
					}
				})
				if !strings.Contains(events, "notice node-down") {
					t.Errorf("want a notice at first, got\n%s", events)
				}
				first, _, _ := strings.Cut(alertsIn(events), "\n")
				expect(t, first, want...)
			})
		}
	}
}

// use is the time in which a group has a member and reads, in seconds. It is deleted at the third one, unless that is 0.
type use struct {
	name              string
	from, to, deleted int
}

func TestVerdictsAboutEndedGroups(t *testing.T) {
	testsize.Computes(t)
	const forever, step = 1 << 20, 10
	test := func(n, from, deleted int) use {
		return use{fmt.Sprintf("smoke-%08x-77aa", 0xabcdef00+n), from, from + 20, deleted}
	}
	for name, scene := range testsize.SampleMap(map[string]struct {
		uses   []use
		warned []string
	}{
		"a series of tests":    {uses: []use{test(1, 30, 0), test(2, 90, 0), test(3, 150, 0), test(4, 210, 0)}},
		"a deleted successor":  {uses: []use{test(1, 30, 0), test(2, 90, 150)}},
		"a single test":        {uses: []use{test(1, 30, 0)}, warned: []string{test(1, 0, 0).name}},
		"tests that are rarer": {uses: []use{test(1, 30, 0), test(2, 500, 0)}, warned: []string{test(1, 0, 0).name}},
		"a deployment":         {uses: []use{{"billing", 0, 200, 0}, {"billing-v2", 180, forever, 0}}},
		"a successor that dies": {
			uses: []use{{"billing", 0, 100, 0}, {"billing-v2", 100, 200, 0}}, warned: []string{"billing-v2"},
		},
		"tenants from the start": {
			uses:   []use{{"export-10004711", 0, 60, 0}, {"export-10009352", 0, forever, 0}},
			warned: []string{"export-10004711"},
		},
		"tenants that begin later": {
			uses:   []use{{"export-10004711", 30, 150, 0}, {"export-10009352", 60, forever, 0}, {"export-10009999", 300, forever, 0}},
			warned: []string{"export-10004711"},
		},
	}, 3) {
		t.Run(name, func(t *testing.T) {
			c, p := newCluster(t, ""), replicated(1)
			c.poll, c.topics["orders"], c.groups = step, []*partition{p}, map[string]*group{}
			play := func(now int) {
				p.end += 10
				for _, u := range scene.uses {
					switch {
					case now < u.from:
					case now < u.to:
						c.groups[u.name] = &group{"classic", "Stable", "orders", []int64{p.end}, [][]any{{0}}}
					case u.deleted > 0 && now >= u.deleted:
						delete(c.groups, u.name)
					default:
						c.groups[u.name].state, c.groups[u.name].members = "Empty", nil
					}
				}
			}
			play(0)
			events := c.events(c.source(), 900/step, func(_ service, round int) { play(round * step) })
			var warned []string
			for _, m := range regexp.MustCompile(`(?:begin|change) \d+ warning no-members: Group "(.*?)"`).FindAllStringSubmatch(events, -1) {
				warned = append(warned, m[1])
			}
			if !slices.Equal(warned, scene.warned) {
				t.Errorf("got warnings about %v, want %v:\n%s", warned, scene.warned, events)
			}
		})
	}
}

func TestTopicThatIsDeletedDuringAPoll(t *testing.T) {
	for _, api := range []string{"ListOffsets", "DescribeConfigs"} {
		c := newCluster(t, "")
		c.topics["ci"] = []*partition{replicated(1), replicated(2)}
		c.before = func(sent string) {
			if sent == api {
				delete(c.topics, "ci")
			}
		}
		r, err := c.run(c.source(), 1, nil)
		if err != nil {
			t.Fatal(err)
		}
		expect(t, summary(r))
	}
}

func TestOnlyBrokerThatIsGoneIsAboutContact(t *testing.T) {
	c := newCluster(t, "")
	delete(c.addrs, 2)
	c.topics["orders"] = []*partition{{leader: 1, replicas: []any{1}, inSync: []any{1}, end: 100}}
	c.groups = nil
	v := c.watch(c.source(), 3, func(service, int) { c.servers[1].Close() })
	if text := summary(v.Report); strings.Contains(text, "node-down") || !strings.Contains(text, "no contact") {
		t.Error(text)
	}
}

func TestForwardedPortsThatWork(t *testing.T) {
	c := newCluster(t, "")
	s := c.source()
	s.Addrs = []string{c.addrs[2].String(), c.addrs[1].String()}
	c.change(func() { c.addrs = map[int]*net.TCPAddr{1: hangsUp(t), 2: hangsUp(t)} })
	r, err := c.run(s, 2, nil)
	if err != nil {
		t.Fatal(err)
	}
	expect(t, summary(r), "notice unreachable-address: None of the 2 brokers…")
	stop, err := r.Without([]int32{2})
	if err != nil || strings.Contains(strings.Join(stop.Unchecked, "\n"), "still runs") {
		t.Errorf("got %+v and %v", stop, err)
	}
}
