package table

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"
)

// MaxSkew is how much the clocks of two machines can differ for their rows to be the same
// exchange. Times are compared in whole minutes.
const MaxSkew = time.Hour

// hosts are the addresses of a broker and a client.
type hosts struct{ broker, client string }

// series identifies 64 successive correlation ids of an API on a connection.
type series struct {
	hosts
	cluster                         string
	brokerPort, clientPort, key, at int32
}

// witness has the exchanges of a series that a machine captured in a minute.
type witness struct {
	machine        string
	weight, minute int64
	ids            uint64 // a bit for each
}

func (v *sightings) hosts(i int) hosts { return hosts{v.brokerIP[i], v.clientIP[i]} }

func (v *sightings) split(i int) (series, witness) {
	return series{v.hosts(i), v.cluster[i], int32(v.brokerPort[i]), int32(v.clientPort[i]), int32(v.key[i]), int32(v.correlation[i] >> 6)},
		witness{v.machine[i], v.weight[i], v.time[i] / time.Minute.Microseconds(), 1 << (v.correlation[i] & 63)}
}

// copies finds the rows of exchanges that several machines have captured, as the view of the
// same name in queries/views does. The row with the least weight counts, because the samples of
// all machines are parts of each other; among these, that of the first machine by name.
type copies struct {
	shared    map[hosts]bool // several machines have captured their traffic
	last      hosts          // of the last call of isShared
	wasShared bool
	witnesses map[series][]witness
}

// findCopies returns nil if some files of exchanges have no copies. Each step reads more columns than
// the one before, and most folders need only the first.
func findCopies(ctx context.Context, names []string) (*copies, error) {
	if len(names) < 2 {
		return nil, nil
	}
	brokers, err := findShared(ctx, names, []string{"machine", "broker_ip"}, func(v *sightings, i int) hosts { return hosts{broker: v.brokerIP[i]} })
	if err != nil || len(brokers) == 0 {
		return nil, err
	}
	shared, err := findShared(ctx, names, []string{"machine", "broker_ip", "client_ip"}, (*sightings).hosts)
	if err != nil || len(shared) == 0 {
		return nil, err
	}
	c := &copies{shared: shared, witnesses: map[series][]witness{}}
	return c, scan(ctx, names, namesOf(&sightings{}), func(v *sightings, rows int) {
		for i := range rows {
			if c.isShared(v, i) {
				c.add(v.split(i))
			}
		}
	})
}

// findShared returns the hosts whose traffic several machines have captured.
func findShared(ctx context.Context, names, columns []string, of func(*sightings, int) hosts) (map[hosts]bool, error) {
	first, shared := map[hosts]string{}, map[hosts]bool{}
	return shared, scan(ctx, names, columns, func(v *sightings, rows int) {
		var last hosts
		for i, machine := range v.machine[:rows] {
			h := of(v, i)
			if machine == "" || i > 0 && h == last && machine == v.machine[i-1] {
				continue
			}
			last = h
			if other, ok := first[h]; !ok {
				first[h] = machine
			} else if other != machine && !isLoopback(h.broker) {
				shared[h] = true
			}
		}
	})
}

// isLoopback reports whether each machine has an address for itself.
func isLoopback(ip string) bool { return strings.HasPrefix(ip, "127.") || ip == "::1" }

// isShared reports whether a row names its machine, and another one has captured the same hosts.
func (c *copies) isShared(v *sightings, i int) bool {
	if h := v.hosts(i); h != c.last {
		c.last, c.wasShared = h, c.shared[h]
	}
	return c.wasShared && v.machine[i] != ""
}

func (c *copies) add(key series, w witness) {
	all := c.witnesses[key]
	i := slices.IndexFunc(all, func(o witness) bool { return o.machine == w.machine && o.weight == w.weight && o.minute == w.minute })
	if i < 0 {
		c.witnesses[key] = append(all, w)
		return
	}
	all[i].ids |= w.ids
}

// has reports whether the row of another machine counts instead of row i.
func (c *copies) has(v *sightings, i int) bool {
	if !c.isShared(v, i) {
		return false
	}
	key, w := v.split(i)
	return slices.ContainsFunc(c.witnesses[key], func(o witness) bool {
		same := o.machine != w.machine && o.ids&w.ids != 0 && max(o.minute-w.minute, w.minute-o.minute) <= int64(MaxSkew/time.Minute)
		return same && (o.weight < w.weight || o.weight == w.weight && o.machine < w.machine)
	})
}

// scanners is the number of files that scan reads at the same time.
const scanners = 4

// scan calls do with the distinct rows of some columns, in any order, but not concurrently. It skips the files
// of version 1, which name no machine, and those that it cannot open, for which a reader returns an error.
func scan(ctx context.Context, names, columns []string, do func(v *sightings, rows int)) error {
	var mu sync.Mutex
	var all sync.WaitGroup
	errs := make([]error, len(names))
	for first := range scanners {
		all.Go(func() {
			v := &sightings{}
			targets := only(v, columns)
			for i := first; i < len(names) && ctx.Err() == nil; i += scanners {
				f, version, err := open[Exchange](names[i])
				if err != nil {
					continue
				}
				if version > 1 {
					errs[i] = f.Distinct(targets, func(rows int) {
						mu.Lock()
						defer mu.Unlock()
						do(v, rows)
					})
				}
				f.Close()
			}
		})
	}
	all.Wait()
	return cmp.Or(ctx.Err(), cmp.Or(errs...))
}
