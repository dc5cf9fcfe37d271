package input

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// sent is a packet of a conversation.
type sent struct {
	from, seq int
	data      []byte
}

// talk has a request in three packets, and a response to an earlier one between them.
func talk() (packets []sent, messages [][]byte) {
	frame := func(n int, fill byte) []byte {
		return append(binary.BigEndian.AppendUint32(nil, uint32(n)), bytes.Repeat([]byte{0, fill}, n/2)...)
	}
	a, b, c, d := frame(20, '"'), frame(12, '7'), frame(90, 0xfe), frame(30, '\n')
	return []sent{{0, 1, a}, {0, 25, c[:40]}, {1, 1, b}, {0, 65, c[40:60]}, {0, 85, c[60:]}, {1, 17, d[:4]}, {1, 21, d[4:]}}, [][]byte{a, b, c, d}
}

func rowsOf(data []byte, row func(at int, b []byte) string) (text string) {
	for i, b := range slices.Collect(slices.Chunk(data, 16)) {
		text += row(16*i, b)
	}
	return text
}

func (p sent) packet() []byte {
	b := []byte{0x45, 0, 0, byte(40 + len(p.data)), 0, 0, 0, 0, 64, 6, 0, 0, 10, 0, 0, byte(p.from), 10, 0, 0, byte(1 - p.from)}
	b = append(b, 40, byte(p.from), 40, byte(1-p.from), 0, 0, 0, byte(p.seq), 0, 0, 0, 0, 0x50, 0x18, 0, 0, 0, 0, 0, 0)
	return append(b, p.data...)
}

func TestConversations(t *testing.T) {
	packets, want := talk()
	indent := []string{"", "\t"}
	escaped := func(b []byte) string { return strings.ReplaceAll(fmt.Sprintf(" % x", b), " ", `\x`) }
	for name, c := range map[string]struct {
		head  string
		print func(p sent) string
	}{
		"YAML": {"packets:\n", func(p sent) string {
			return fmt.Sprintf("  - packet: 4\n    peer: %d\n    timestamp: 1.5\n    data: !!binary |\n      %s\n", p.from, base64.StdEncoding.EncodeToString(p.data))
		}},
		"arrays": {"", func(p sent) string {
			return fmt.Sprintf("char peer%d_0[] = { /* Packet 4 */\n%s };\n", p.from, strings.ReplaceAll(fmt.Sprintf("% #x", p.data), " ", ", "))
		}},
		"raw": {"Follow: tcp,raw\nNode 0: 10.0.0.1:1\n", func(p sent) string { return fmt.Sprintf("%s%x\n", indent[p.from], p.data) }},
		"hex": {"", func(p sent) string {
			return rowsOf(p.data, func(at int, b []byte) string {
				return fmt.Sprintf("%s%08X  %-23s  %-23s  ....\n", indent[p.from], p.seq-1+at, fmt.Sprintf("% x", b[:min(8, len(b))]), fmt.Sprintf("% x", b[min(8, len(b)):]))
			})
		}},
		"JSON, retransmitted": {"[", func(p sent) string {
			return strings.Repeat(fmt.Sprintf(`{"layers":{"tcp.stream":"0","tcp.srcport":"%d","tcp.seq":"%d","tcp.payload":"%x"}},`+"\n", p.from, p.seq, p.data), 2)
		}},
		"fields": {"frame.number\ttcp.srcport\ttcp.payload\n", func(p sent) string { return fmt.Sprintf("%d\t%d\t%x\n9\t9092\t\n", p.seq, 9092+p.from, p.data) }},
		"socat": {"", func(p sent) string {
			return fmt.Sprintf("%c 2026/01/02 12:00:00.000001  length=%d from=0 to=1\n % x\n", "><"[p.from], len(p.data), p.data)
		}},
		"strace": {"1 read(3, \"# settings\"..., 4096) = 900\n", func(p sent) string {
			if p.from == 0 {
				return fmt.Sprintf("1 sendmsg(7, {msg_iov=[{iov_base=\"%s\"}, {iov_base=\"unsent\"}]}, 0) = %d\n", escaped(p.data), len(p.data))
			}
			return fmt.Sprintf("2 read(7,  <unfinished ...>\n1 read(7, 0x1, 4) = -1 EAGAIN\n2 <... read resumed>\"%s\", 99) = %d\n", escaped(p.data), len(p.data))
		}},
		"tshark -x, retransmitted and reassembled": {"", func(p sent) string {
			row := func(at int, b []byte) string { return fmt.Sprintf("%04x  %-47s   ....\n", at, fmt.Sprintf("% x", b)) }
			return strings.Repeat(rowsOf(p.packet(), row)+"\n", 2) + "Reassembled TCP (94 bytes):\n" + rowsOf(want[2], row) + "\n"
		}},
	} {
		text := c.head
		for _, p := range packets {
			text += c.print(p)
		}
		for _, text := range []string{text, strings.ReplaceAll(text, "\n", "\r\n")} {
			res, err := Parse([]byte(text), FormatAuto)
			if err != nil || !slices.EqualFunc(res.Dumps(), want, bytes.Equal) {
				t.Errorf("%s: %x, %v", name, res.Dumps(), err)
			}
		}
	}
}

func TestLossyTranscripts(t *testing.T) {
	for text, want := range map[string]string{
		`write(7, "\0\0\0$\0\22"..., 40) = 40` + "\n" + `read(7, "\0\0\0\4", 4) = 4`:       "-s 1000000",
		"12:00:00.000001 IP 10.0.0.1.1 > 10.0.0.2.2: Flags [P.], length 4\nE..(..@.@.!.\n": "as dots",
	} {
		if _, err := Parse([]byte(text), FormatAuto); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	res, err := Parse([]byte("0000000  \\0  \\0  \\0 004  \\a       \\ 377\n0000010\n"), FormatAuto)
	if err != nil || string(res.Data) != "\x00\x00\x00\x04\a \\\xff" {
		t.Errorf("od -c: %q, %v", res.Data, err)
	}
}
