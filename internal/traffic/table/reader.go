package table

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/kscope/kscope/internal/traffic/row"
	"github.com/kscope/kscope/record"
	"github.com/kscope/kscope/subject"
)

// Saved is an exchange in a table.
type Saved struct {
	row.Row       // without Detail and Conn, which the tables lack
	Weight  int64 // see Origin

	stored *Exchange
	parts  []row.Part
	total  float64 // bytes of all rows so far, with their weights
}

// Parts appends the partitions of the exchange, as row.Reader does.
func (s *Saved) Parts(dst []row.Part) []row.Part { return append(dst, s.parts...) }

// Read calls add for each exchange in a folder that a Writer has written, until it returns
// false. The exchange is valid until add returns.
func Read(dir string, add func(*Saved) bool) error {
	exchanges := filepath.Join(dir, exchangesTable)
	if _, err := os.Stat(exchanges); err != nil {
		return fmt.Errorf("%s: expected a folder with tables, found no folder %s", dir, exchangesTable)
	}
	saved := &Saved{}
	err := filepath.WalkDir(exchanges, func(name string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() || filepath.Ext(name) != extension {
			return err
		}
		relative, err := filepath.Rel(exchanges, name)
		if err != nil {
			return err
		}
		return saved.readFile(name, filepath.Join(dir, partitionsTable, relative), add)
	})
	return err
}

// Learned returns the addresses that brokers have returned to clients.
func Learned(dir string) (map[string]bool, error) {
	all := map[string]bool{}
	names, _ := fs.Glob(os.DirFS(dir), addressesTable+"/*/*/*"+extension) // the pattern is valid
	for _, name := range names {
		if err := readAll(filepath.Join(dir, name), func(a *Address) { all[address(a.Host, a.Port)] = true }); err != nil {
			return nil, err
		}
	}
	return all, nil
}

// weigh checks the weight of a row. Sums of bytes would otherwise overflow without a sign.
func (s *Saved) weigh(x *Exchange) error {
	s.total += float64(x.Weight) * max(float64(x.Sent)+float64(x.Received), 1)
	if x.Weight < 1 || s.total > 1<<62 {
		return fmt.Errorf("expected a positive weight, and less than 4 EB in all rows, found the weight %d", x.Weight)
	}
	return nil
}

// readFile reads the exchanges of an interval. Both tables have the same order, so that the
// partitions of an exchange follow those of the exchange before it.
func (s *Saved) readFile(name, partitionsName string, add func(*Saved) bool) error {
	exchanges, err := open[Exchange](name)
	if err != nil {
		return err
	}
	defer exchanges.close()
	partitions, err := open[Partition](partitionsName)
	if err != nil {
		return err
	}
	defer partitions.close()
	for {
		x, err := exchanges.peek()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return err
		}
		exchanges.next++
		if exchanges.version == 1 { // its latency includes the wait behind earlier requests
			x.Duration = x.Latency
		}
		if err := s.weigh(x); err != nil {
			return fmt.Errorf("%s: row %d: %w", name, s.Number+1, err)
		}
		s.fill(x)
		for {
			p, err := partitions.peek()
			if errors.Is(err, io.EOF) || err == nil && p.Origin != x.Origin {
				break
			}
			if err != nil {
				return err
			}
			partitions.next++
			s.addPart(p)
		}
		if !add(s) {
			return fs.SkipAll
		}
	}
	if _, err := partitions.peek(); !errors.Is(err, io.EOF) {
		return errors.Join(fmt.Errorf("%s has rows in another order than %s", partitionsName, name), err)
	}
	return nil
}

// fill sets the row to that of an exchange, without its partitions.
func (s *Saved) fill(x *Exchange) {
	s.stored, s.parts, s.Weight = x, s.parts[:0], x.Weight
	client, broker := address(x.ClientIP, x.ClientPort), address(x.BrokerIP, x.BrokerPort)
	s.Row = row.Row{
		Number: s.Number + 1, At: time.UnixMicro(x.Time), Client: x.ClientID, ClientID: x.ClientID, Software: x.Software, User: x.User, Host: x.ClientIP,
		ClientAddr: client, Clients: append(s.Clients[:0], client, x.ClientID), Broker: broker, BrokerAddr: broker, Brokers: append(s.Brokers[:0], broker),
		API: x.API, Key: int(x.Key), Version: int(x.Version), Correlation: int(x.Correlation),
		Topic: s.Topic[:0], Partition: s.Partition[:0], Group: some(s.Group, x.Group), Transaction: some(s.Transaction, x.Transaction),
		Records: int(x.Records), Batches: int(x.Batches), BatchBytes: int(x.RecordBytes), Codec: x.Codec,
		Sent: int(x.Sent), Received: int(x.Received), Missing: int(x.Missing), Time: time.Duration(x.Duration) * time.Microsecond,
		Service: time.Duration(x.Latency) * time.Microsecond, Rebalance: x.Rebalance != 0,
		Throttle: time.Duration(x.Throttle) * time.Microsecond, Wait: x.Wait, Error: some(s.Error, x.Error), Outcome: x.Outcome,
	}
	if s.addError(x.Failure); s.Wait != "" {
		s.Waited = s.Service
	}
}

// addError adds the name of an error to the row, unless it is empty or there already.
func (s *Saved) addError(name string) {
	if name != "" && !slices.Contains(s.Error, name) {
		s.Error = append(s.Error, name)
	}
}

func address(ip string, port int32) string { return net.JoinHostPort(ip, strconv.Itoa(int(port))) }

// some returns a list with a name, unless it is empty.
func some(dst row.Names, name string) row.Names {
	if name == "" {
		return dst[:0]
	}
	return append(dst[:0], name)
}

func (s *Saved) addPart(p *Partition) {
	if n := len(s.Topic); n == 0 || s.Topic[n-1] != p.Topic {
		s.Topic = append(s.Topic, p.Topic)
	}
	s.addError(p.Error)
	part := row.Part{
		Topic: p.Topic, Partition: int(p.Partition), Error: p.Error, Response: s.API != "Produce",
		Batches: subject.Batches{Count: int(p.Batches), Records: int(p.Records), Bytes: int(p.RecordBytes)},
	}
	if p.Partition != row.NoPartition {
		s.Partition = append(s.Partition, part.Partition)
	}
	for codec := record.None; codec.Known(); codec++ {
		if codec.String() == s.Codec {
			part.First.Codec = codec
		}
	}
	s.parts = append(s.parts, part)
}
