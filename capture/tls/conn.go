package tls

import (
	"time"

	"golang.org/x/crypto/cryptobyte"

	"github.com/kscope/kscope/frame"
)

// Limits on the bytes that wait for secrets, of one connection and of all with the same
// KeyLog.
const (
	maxHeld    = 256 << 10
	maxAllHeld = 64 << 20
)

// Sink receives the plaintext of both sides, in the order in which the records were
// captured.
type Sink interface {
	// Data receives bytes, with the times of the first and the last byte of their record.
	// The bytes are valid until it returns.
	Data(from Side, b []byte, first, last time.Time)
	// Gap receives the number of missing bytes, or -1 if it is unknown.
	Gap(from Side, n int, at time.Time)
	// Begins reports whether b is the beginning of a message of the application. It is
	// called for incomplete records after missing ones, with b decrypted by a guess.
	Begins(from Side, b []byte) bool
}

// Conn reads a TLS connection. It is not safe for concurrent use.
type Conn struct {
	Facts

	out     Sink
	keys    *KeyLog
	sides   [2]half
	hellos  [2]hello
	held    []record // wait for secrets
	size    int      // bytes in held
	late    bool     // too many records have waited
	macLast bool     // encrypt-then-MAC was negotiated
	plain   []byte
}

// half is the direction from one side to the other.
type half struct {
	records, messages frame.Splitter
	first, now        time.Time // of the current record and of the current chunk
	protected         bool      // all records are encrypted, whatever their type
	probe             int       // size of the first encrypted record
	latest            int       // size of the last one
	later             int       // records of the server after the client's first encrypted one
	alerted           bool      // a record had the size of an alert before any of those
	decrypter
}

// New returns a Conn that passes plaintext on to a Sink. Without a KeyLog, which may be
// nil, it only collects Facts.
func New(keys *KeyLog, out Sink) *Conn {
	c := &Conn{keys: keys, out: out}
	for s := range c.sides {
		from := Side(s)
		c.sides[s].records = records(func(f frame.Frame) { c.record(from, f) })
		c.sides[s].work = freeWork
		c.newMessages(from)
	}
	return c
}

func (c *Conn) newMessages(from Side) {
	c.sides[from].messages = messages(func(f frame.Frame) { c.message(from, f) })
}

// Add continues the stream of a side.
func (c *Conn) Add(from Side, b []byte, at time.Time) {
	h := &c.sides[from]
	c.Bytes[from] += int64(len(b))
	if h.records.Between() {
		h.first = at
	}
	h.now = at
	h.records.Add(b)
}

// Gap continues the stream of a side with n missing bytes.
func (c *Conn) Gap(from Side, n int, at time.Time) {
	h := &c.sides[from]
	c.Bytes[from] += int64(n)
	h.now = at
	h.records.Gap(n)
}

// Close ends the connection. complete reports whether both sides have closed it, instead of
// the capture having ended.
func (c *Conn) Close(complete bool) {
	c.Closed = complete && c.Offered != nil && c.Bytes[Server] == 0
	c.replay()
	c.release()
	if !isModern(c.Version) || c.Decrypted || c.EarlyData {
		return
	}
	client, server := &c.sides[Client], &c.sides[Server]
	switch {
	case complete && c.Offered != nil && server.probe > 0 && client.probe == 0 && client.end == c.Bytes[Client]:
		c.Abandoned = true
	case isAlertSize(client.probe): // clients that accept the handshake send a longer record first
		c.alert(Client, encryptedAlert)
	case client.probe > 0 && server.later == 1 && isAlertSize(server.latest) && !client.alerted:
		// A server that accepts the client's part of the handshake responds to its first request. One
		// that ends the connection without an error does so because the client has.
		c.alert(Server, encryptedAlert)
	}
}

// isAlertSize reports whether an encrypted record of TLS 1.3 has the size of an alert, without padding
// or with that of Java.
func isAlertSize(n int) bool { return n == alertSize || n == alertSize+javaPadding }

// alertSize is the size of an encrypted alert in TLS 1.3.
const alertSize = headerLen + 2 + 1 + tagLen

func (c *Conn) record(from Side, f frame.Frame) {
	h := &c.sides[from]
	r := &record{from: from, data: f.Data, size: f.Size, offset: f.Offset, first: h.first, last: h.now}
	h.first = h.now
	c.HasData = c.HasData || from == Client && r.kind() == applicationData
	if r.kind() == applicationData || h.protected && r.kind() != changeCipherSpec {
		if h.probe == 0 {
			h.probe = r.size
		}
		h.latest, h.alerted = r.size, h.alerted || isAlertSize(r.size) && c.sides[Server].later == 0
		if from == Server && c.sides[Client].probe > 0 {
			h.later++
		}
		c.encrypted(r)
		return
	}
	h.end += int64(r.size)
	if r.kind() == changeCipherSpec {
		if c.Version != 0 && !isModern(c.Version) { // TLS 1.3 has it only for old middleboxes
			h.protected = true
			h.key, h.seq, h.exact = nil, 0, true
		}
		return
	}
	c.content(r, r.kind(), r.data[headerLen:], r.size-len(r.data))
}

// content processes the plaintext of a record, of which the last bytes may be missing: -1 if
// their number is unknown.
func (c *Conn) content(r *record, kind byte, b []byte, missing int) {
	switch kind {
	case applicationData:
		if len(b) > 0 {
			c.out.Data(r.from, b, r.first, r.last)
		}
		if missing != 0 {
			c.out.Gap(r.from, missing, r.last)
		}
	case handshake:
		m := &c.sides[r.from].messages
		m.Add(b)
		if m.Gap(missing); missing < 0 {
			m.Lose()
		}
	case alert:
		if len(b) == 2 {
			c.alert(r.from, b[1])
		}
	}
}

func (c *Conn) message(from Side, f frame.Frame) {
	body := cryptobyte.String(f.Data[messageHeader:])
	switch f.Data[0] {
	case clientHello:
		c.clientHello(body)
	case serverHello:
		c.serverHello(body)
	case encryptedExtensions:
		extensions(body, func(kind uint16, value cryptobyte.String) {
			if kind == extensionProtocols {
				c.chosen(value)
			}
		})
	case certificate:
		c.certificates(from, body)
	case finished, endOfEarlyData:
		c.finish(from)
	case keyUpdate:
		if h := &c.sides[from]; h.key != nil && h.key.modern {
			h.key, h.seq, h.exact = h.key.updated(), 0, true
		}
	}
}

// encrypted decrypts a record, or keeps it until its secret is known.
func (c *Conn) encrypted(r *record) {
	if c.keys == nil || c.late || len(c.held) == 0 && c.decrypt(r) {
		return
	}
	kept := *r
	kept.data = append([]byte(nil), r.data...)
	c.held = append(c.held, kept)
	c.size += len(kept.data)
	c.keys.held += len(kept.data)
	c.replay()
	if c.size > maxHeld || c.keys.held > maxAllHeld {
		c.release()
		c.late = true
	}
}

// replay decrypts the records that waited, up to the first whose secret is still unknown.
func (c *Conn) replay() {
	n := 0
	for ; n < len(c.held) && c.decrypt(&c.held[n]); n++ {
		c.size -= len(c.held[n].data)
		c.keys.held -= len(c.held[n].data)
	}
	c.held = c.held[n:]
}

// release drops the records that wait.
func (c *Conn) release() {
	if len(c.held) > 0 {
		c.LacksSecret[c.held[0].from] = true
		c.keys.held -= c.size
		c.held, c.size = nil, 0
	}
}
