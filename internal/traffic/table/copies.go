package table

import (
	"context"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// MaxSkew is how much the clocks of two machines can differ for their rows to be the same
// exchange. Times are compared in whole minutes.
const MaxSkew = time.Hour

// sighting has the columns that show whether another machine has captured the same exchange.
type sighting struct {
	Time        int64  `parquet:"ts,timestamp(microsecond)"`
	Cluster     string `parquet:"cluster,dict"`
	BrokerIP    string `parquet:"broker_ip,dict"`
	BrokerPort  int32  `parquet:"broker_port,dict"`
	ClientIP    string `parquet:"client_ip,dict"`
	ClientPort  int32  `parquet:"client_port,dict"`
	Correlation int32  `parquet:"correlation_id"`
	Key         int32  `parquet:"api_key,dict"`
	Weight      int64  `parquet:"weight,dict"`
	Machine     string `parquet:"machine,dict"`
}

// route has the hosts of an exchange, and the machine that captured it.
type route struct {
	BrokerIP string `parquet:"broker_ip,dict"`
	ClientIP string `parquet:"client_ip,dict"`
	Machine  string `parquet:"machine,dict"`
}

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

func (s *sighting) split() (series, witness) {
	return series{hosts{s.BrokerIP, s.ClientIP}, s.Cluster, s.BrokerPort, s.ClientPort, s.Key, s.Correlation >> 6},
		witness{s.Machine, s.Weight, s.Time / time.Minute.Microseconds(), 1 << (s.Correlation & 63)}
}

// copies finds the rows of exchanges that several machines have captured, as the view of the
// same name in queries/views does. The row with the least weight counts, because the samples of
// all machines are parts of each other; among these, that of the first machine by name.
type copies map[series][]witness

// findCopies reads some columns of a folder, unless a single machine wrote it.
func findCopies(ctx context.Context, dir string) (copies, error) {
	files, machines, err := filesWithMachine(dir)
	if err != nil || machines < 2 {
		return nil, err
	}
	first, shared := map[hosts]string{}, map[hosts]bool{}
	err = readEach(ctx, files, func(r *route) {
		h := hosts{r.BrokerIP, r.ClientIP}
		if machine, ok := first[h]; !ok {
			first[h] = r.Machine
		} else if machine != r.Machine && !isLoopback(r.BrokerIP) {
			shared[h] = true
		}
	})
	if err != nil || len(shared) == 0 {
		return nil, err
	}
	c := copies{}
	return c, readEach(ctx, files, func(s *sighting) {
		if shared[hosts{s.BrokerIP, s.ClientIP}] {
			c.add(s)
		}
	})
}

// isLoopback reports whether each machine has an address for itself.
func isLoopback(ip string) bool { return strings.HasPrefix(ip, "127.") || ip == "::1" }

func (c copies) add(s *sighting) {
	key, w := s.split()
	all := c[key]
	i := slices.IndexFunc(all, func(o witness) bool { return o.machine == w.machine && o.weight == w.weight && o.minute == w.minute })
	if i < 0 {
		c[key] = append(all, w)
		return
	}
	all[i].ids |= w.ids
}

// has reports whether the row of another machine counts instead of x.
func (c copies) has(x *Exchange) bool {
	if len(c) == 0 || x.Machine == "" {
		return false
	}
	s := sighting{x.Time, x.Cluster, x.BrokerIP, x.BrokerPort, x.ClientIP, x.ClientPort, x.Correlation, x.Key, x.Weight, x.Machine}
	key, w := s.split()
	return slices.ContainsFunc(c[key], func(o witness) bool {
		same := o.machine != w.machine && o.ids&w.ids != 0 && max(o.minute-w.minute, w.minute-o.minute) <= int64(MaxSkew/time.Minute)
		return same && (o.weight < w.weight || o.weight == w.weight && o.machine < w.machine)
	})
}

// filesWithMachine returns the files of exchanges whose rows name a machine, and the number of
// machines. It skips what it cannot read, for which Read returns an error.
func filesWithMachine(dir string) (files []string, machines int, err error) {
	seen := map[string]bool{}
	err = filepath.WalkDir(filepath.Join(dir, exchangesTable), func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(name) != extension {
			return nil
		}
		if machine := machineOf(name); machine != "" {
			files, seen[machine] = append(files, name), true
		}
		return nil
	})
	return files, len(seen), err
}

// machineOf returns the machine that wrote a file, or "" if that is unknown.
func machineOf(name string) string {
	in, err := open[route](name)
	if err != nil { // also in version 1
		return ""
	}
	defer in.close()
	r, err := in.peek()
	if err != nil {
		return ""
	}
	return r.Machine
}

// readEach calls add for each row of some files.
func readEach[T any](ctx context.Context, files []string, add func(*T)) error {
	for _, name := range files {
		if err := ctx.Err(); err != nil {
			return err
		}
		if err := readAll(name, add); err != nil {
			return err
		}
	}
	return nil
}
