package model

import (
	"bytes"
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/bounded"
	"github.com/kscope/kscope/internal/text/prose"
	"github.com/kscope/kscope/record"
)

// Letters are the records in a topic that a consumer has put there because it could not process them.
type Letters struct {
	Evidence // of the records that were produced in the traffic
	Client   *Client
	// Delayed reports that the last one has a later time for its next attempt.
	Delayed bool
	// Reasons are examples: the first letter with each class of exception.
	Reasons []Letter
}

// Letter is what the headers of such a record have. Each part may be missing.
type Letter struct {
	From             Place
	Offset           int64 // negative if it is unknown
	Group            string
	Exception, Cause string // classes
	Message          string
	Deliveries       int64 // to the members of a share group
	Count            int64 // of the letters with the same classes

	due int64 // the time of the next attempt, in milliseconds
}

// letterPrefixes begin the names of the headers of Spring Kafka (KafkaHeaders), Spring Cloud Stream,
// Connect (DeadLetterQueueReporter), Streams (ExceptionHandlerUtils), and the broker for share groups (ShareGroupDLQStateManager).
func letterPrefixes() [6]string {
	return [...]string{"kafka_dlt-", "kafka_", "x-", "__connect.errors.", "__streams.errors.", "__dlq.errors."}
}

// ReadHeader adds what a header of a record says about the letter.
func (l *Letter) ReadHeader(name string, value []byte) { l.set([]byte(name), value) }

// set reads a header. It leaves out those of other purposes.
func (l *Letter) set(name, value []byte) {
	if string(name) == "retry_topic-backoff-timestamp" {
		l.due = numberIn(value)
	}
	for _, prefix := range letterPrefixes() {
		if rest, ok := bytes.CutPrefix(name, []byte(prefix)); ok {
			l.setPart(rest, value, prefix[0] == '_')
			return
		}
	}
}

// setPart reads a header by its name without the prefix. Short names count only after a prefix that is unique.
func (l *Letter) setPart(name, value []byte, isUnique bool) {
	name, isOriginal := bytes.CutPrefix(bytes.TrimPrefix(name, []byte("key-")), []byte("original-"))
	if !isUnique && !isOriginal && !bytes.HasPrefix(name, []byte("exception-")) {
		return
	}
	text := func() string {
		return strings.Clone(prose.Cut(strings.ToValidUTF8(string(value[:min(len(value), 4*maxName)]), "\ufffd"), maxName))
	}
	switch string(name) {
	case "topic":
		l.From.Topic = text()
	case "partition":
		l.From.Index = int32(numberIn(value))
	case "offset":
		l.Offset = numberIn(value)
	case "consumer-group", "group":
		l.Group = text()
	case "delivery.count":
		l.Deliveries = numberIn(value)
	case "connector.name":
		l.Group = "connect-" + text()
	case "exception-fqcn", "exception.class.name", "exception":
		l.Exception = text()
	case "exception-cause-fqcn":
		l.Cause = text()
	case "exception-message", "exception.message", "message":
		l.Message = text()
	}
}

// numberIn returns the number in a header, which has digits or is big-endian.
func numberIn(value []byte) (n int64) {
	const longest = 20
	if n, err := strconv.ParseInt(string(value[:min(len(value), longest)]), 10, 64); err == nil {
		return n
	}
	for _, b := range value {
		n = n<<8 | int64(b)
	}
	return n
}

// LetterIn returns the headers of a record, and reports whether they mark a dead letter.
func LetterIn(r *record.Record) (l Letter, ok bool) {
	l.Offset = -1
	headers := r.Headers
	for name, value, ok := headers.Next(); ok; name, value, ok = headers.Next() {
		l.set(name, value)
	}
	return l, l.From.Topic != "" && (cmp.Or(l.Exception, l.Message) != "" || l.Deliveries > 0)
}

// writesLetters reports whether a client is the one for the dead letters of a task of Connect, which
// have no headers by default.
func writesLetters(c *Client) bool { return strings.HasPrefix(c.ID, "connector-dlq-producer-") }

// isOfFramework reports whether a record in the sample of a topic shows that all of them are worth reading.
// The client is nil for a fetched record.
func isOfFramework(r *record.Record, client *Client) bool {
	if bytes.HasPrefix(r.Key, []byte("status-")) && bytes.Contains(r.Value, []byte(`"worker_id"`)) {
		return true
	}
	if client == nil {
		return false
	}
	_, ok := LetterIn(r)
	return ok || writesLetters(client)
}

// readAll adds the statuses and letters in some batches. See sample for the other arguments.
func (c *Cluster) readAll(x *exchange, t *Topic, data []byte, base int64, client *Client) {
	for b, ok := record.ReadBatch(data); ok; b, ok = record.ReadBatch(data) {
		data = data[b.Size:]
		if !b.Valid() { // damage can have moved a secret into it
			continue
		}
		c.walk(b.Bytes, func(r *record.Record) bool {
			offset := base + r.Offset
			if base < 0 {
				offset = -1
			}
			c.status(x, t, r, offset)
			if client != nil {
				c.letter(x, t, r)
			}
			return true
		})
	}
}

// letter adds a record that was produced, if it is a letter.
func (c *Cluster) letter(x *exchange, t *Topic, r *record.Record) {
	l, ok := LetterIn(r)
	isReplayed := l.From.Topic == t.Name
	if isReplayed || !ok && !writesLetters(x.client) {
		return
	}
	if t.Letters == nil {
		t.Letters = &Letters{}
	}
	all := t.Letters
	all.Add(x.Seen, x.Weight)
	all.Client, all.Delayed = x.client, l.due > r.Timestamp
	const examples = 8
	i := slices.IndexFunc(all.Reasons, func(known Letter) bool { return known.Exception == l.Exception && known.Cause == l.Cause })
	if i >= 0 {
		all.Reasons[i].Count += x.Weight
	} else if len(all.Reasons) < examples {
		l.Count = x.Weight
		all.Reasons = append(all.Reasons, l)
		c.budget.Charge(bounded.SizeOf[Letter]() + 4*maxName)
	}
}

func (s *sizes) letters(all *Letters) {
	if all == nil {
		return
	}
	bounded.Struct(s.Meter, all)
	s.evidence(&all.Evidence)
	s.clients(all.Client)
	bounded.Slice(s.Meter, all.Reasons)
	for _, l := range all.Reasons {
		s.Text(l.From.Topic, l.Group, l.Exception, l.Cause, l.Message)
	}
}
