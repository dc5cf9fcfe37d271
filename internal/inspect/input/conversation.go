package input

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
)

// Tools print a conversation as chunks: packets, or the buffers of system calls. The chunks of a message
// can be apart, repeated or out of order. This file joins them, so that each message occurs once.

// chunk is a part of what one end of a connection has sent.
type chunk struct {
	conn, from string // both are empty if the text does not have them
	data       []byte
	seq        uint32 // of TCP, if numbered
	numbered   bool
	order      int // in the text
}

// transcript is a way to print a conversation. The function returns no chunks for other text.
type transcript struct {
	name   string
	format Format
	chunks func(text []byte) ([]chunk, error)
}

func transcripts() []transcript {
	return []transcript{
		{"Wireshark's YAML", FormatWireshark, followYAML},
		{"Wireshark's C arrays", FormatWireshark, followArrays},
		{"a followed stream", FormatWireshark, followRaw},
		{"a followed stream", FormatWireshark, followHex},
		{"tshark's JSON", FormatWireshark, tsharkJSON},
		{"tshark's fields", FormatWireshark, tsharkFields},
		{"socat's log", FormatHex, socatLog},
		{"strace's log", FormatC, straceLog},
		{"the output of od -c", FormatHexdump, odCharacters},
		{"dumps of packets", FormatTcpdump, packetDumps},
	}
}

// conversation returns the messages of a text that has a conversation; ok is false for other text.
func (d document) conversation() (res Result, ok bool, err error) {
	for _, t := range transcripts() {
		chunks, err := t.chunks(d.plain)
		if err != nil {
			return res, true, &Error{Msg: err.Error()}
		}
		messages, others := messagesOf(chunks)
		if len(messages) == 0 {
			continue
		}
		res = Result{Data: messages[0], Format: t.format, Note: "read the messages in " + t.name}
		if others > 0 {
			res.Note += fmt.Sprintf("; connections or files without Kafka's frames were left out: %d", others)
		}
		for _, m := range messages[1:] {
			res.More = append(res.More, Result{Data: m, Format: t.format})
		}
		return res, true, nil
	}
	return res, false, nil
}

// groupBy returns the chunks for each key, in the order of their first ones.
func groupBy(chunks []chunk, key func(chunk) string) (groups [][]chunk) {
	index := map[string]int{}
	for _, c := range chunks {
		i, ok := index[key(c)]
		if !ok {
			i, groups = len(groups), append(groups, nil)
			index[key(c)] = i
		}
		groups[i] = append(groups[i], c)
	}
	return groups
}

// messagesOf returns the messages of each connection in the order in which they were complete, and the
// number of connections without any. Connections follow each other, because they use the same correlation ids.
func messagesOf(chunks []chunk) (messages [][]byte, others int) {
	chunks = slices.DeleteFunc(chunks, func(c chunk) bool { return len(c.data) == 0 })
	for i := range chunks {
		chunks[i].order = i
	}
	for _, conn := range groupBy(chunks, func(c chunk) string { return c.conn }) {
		var all []chunk
		for _, stream := range groupBy(conn, func(c chunk) string { return c.from }) {
			all = append(all, framesOf(inSequence(stream))...)
		}
		if !slices.ContainsFunc(all, func(c chunk) bool { return frameLen(c.data) > 0 }) {
			others++
			continue
		}
		slices.SortStableFunc(all, func(a, b chunk) int { return cmp.Compare(a.order, b.order) })
		for _, c := range all {
			messages = append(messages, c.data)
		}
	}
	return messages, others
}

// inSequence sorts the packets of one direction and removes retransmissions. A chunk without data stands
// for missing packets.
func inSequence(stream []chunk) (sorted []chunk) {
	if !stream[0].numbered {
		return stream
	}
	first := stream[0].seq
	slices.SortStableFunc(stream, func(a, b chunk) int { return cmp.Compare(int32(a.seq-first), int32(b.seq-first)) })
	next, order := stream[0].seq, 0
	for _, c := range stream {
		repeated := int(int32(next - c.seq))
		if repeated >= len(c.data) {
			continue
		}
		if repeated < 0 {
			sorted = append(sorted, chunk{order: order})
		}
		next, order = c.seq+uint32(len(c.data)), max(order, c.order)
		c.data, c.order = c.data[max(repeated, 0):], order
		sorted = append(sorted, c)
	}
	return sorted
}

// frameLen returns the length of the frame that b begins with, or 0 if it has no plausible size.
func frameLen(b []byte) int {
	const size, largest = 4, 100 << 20
	if len(b) < size {
		return 0
	}
	if n := binary.BigEndian.Uint32(b); n >= size && n <= largest {
		return size + int(n)
	}
	return 0
}

// framesOf splits one direction into frames. Other bytes and incomplete frames stay as they are.
func framesOf(stream []chunk) (frames []chunk) {
	var rest []byte
	order := 0
	emit := func(n int) {
		if n > 0 {
			frames, rest = append(frames, chunk{data: rest[:n:n], order: order}), rest[n:]
		}
	}
	for _, c := range stream {
		if len(c.data) == 0 {
			emit(len(rest))
			continue
		}
		if c.from == "" && len(rest) >= 4 && frameLen(c.data) == len(c.data) && len(rest)+len(c.data) != frameLen(rest) {
			frames = append(frames, c) // of the other direction
			continue
		}
		rest, order = append(rest, c.data...), c.order
		for n := frameLen(rest); len(rest) >= 4 && n <= len(rest); n = frameLen(rest) {
			emit(cmp.Or(n, len(rest)))
		}
	}
	emit(len(rest))
	return frames
}
