package input

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/kscope/kscope/internal/base/lazy"
)

// unhex decodes hex with any of the separators that tools print. It returns nil for other text.
func unhex(text []byte) []byte {
	digits := bytes.ReplaceAll(text, []byte("0x"), nil)
	digits = slices.DeleteFunc(digits, func(c byte) bool { return isBlank(c) || c == ':' || c == ',' })
	data, err := hex.AppendDecode(nil, digits)
	if err != nil {
		return nil
	}
	return data
}

func has(text []byte, part string) bool { return bytes.Contains(text, []byte(part)) }

var yamlData = lazy.Compile(`(?:peer: (\d)\s+(?:\w+: [\d.]+\s+)*data|peer(\d)_\d+): !!binary \|((?:\s*\n +[A-Za-z0-9+/=]+)+)`)

func followYAML(text []byte) (chunks []chunk, _ error) {
	if !has(text, "!!binary") {
		return nil, nil
	}
	for _, m := range yamlData().FindAllSubmatch(text, -1) {
		data, err := base64.StdEncoding.AppendDecode(nil, bytes.Join(bytes.Fields(m[3]), nil))
		if err != nil {
			return nil, fmt.Errorf("packet %d of the YAML: %w", len(chunks)+1, err)
		}
		chunks = append(chunks, chunk{from: string(m[1]) + string(m[2]), data: data})
	}
	return chunks, nil
}

var peerArray = lazy.Compile(`peer(\d)_\d+\[\] = \{(?: */\*[^*]*\*/)?([^{}]*)`)

func followArrays(text []byte) (chunks []chunk, _ error) {
	if !has(text, "char peer") {
		return nil, nil
	}
	for _, m := range peerArray().FindAllSubmatch(text, -1) {
		data := unhex(m[2])
		if data == nil {
			return nil, nil // the search for literals knows abbreviations and comments
		}
		chunks = append(chunks, chunk{from: string(m[1]), data: data})
	}
	return chunks, nil
}

// followRaw reads tshark -z follow,tcp,raw, which indents the second direction.
func followRaw(text []byte) (chunks []chunk, _ error) {
	if !has(text, "Follow: tcp,raw") && !has(text, "Follow: tls,raw") {
		return nil, nil
	}
	streams := 0
	for line := range bytes.Lines(text) {
		if bytes.HasPrefix(line, []byte("Follow: ")) {
			streams++
		}
		chunks = append(chunks, chunk{conn: strconv.Itoa(streams), from: strconv.FormatBool(isBlank(line[0])), data: unhex(line)})
	}
	return chunks, nil
}

var followRow = lazy.Compile(`^([ \t]*)([0-9A-F]{8})  ((?:[0-9a-f]{2} ){1,8}(?: (?:[0-9a-f]{2} ){1,8})?)`)

// followHex reads a followed stream as a dump. Each direction has its own offsets.
func followHex(text []byte) (chunks []chunk, _ error) {
	if !has(text, "\t00000000  ") && !has(text, "    00000000  ") {
		return nil, nil
	}
	var sent [2]uint64
	streams := 0
	for line := range bytes.Lines(text) {
		m := followRow().FindSubmatch(line)
		if bytes.HasPrefix(line, []byte("Follow: ")) {
			sent, streams = [2]uint64{}, streams+1
		}
		if m == nil {
			continue
		}
		from, data := min(len(m[1]), 1), unhex(m[3])
		if offset, _ := offsetValue(m[2], 16); offset != sent[from] {
			return nil, nil
		}
		sent[from] += uint64(len(data))
		chunks = append(chunks, chunk{conn: strconv.Itoa(streams), from: strconv.Itoa(from), data: data})
	}
	if sent[0] == 0 || sent[1] == 0 {
		return nil, nil
	}
	return chunks, nil
}

var jsonField = lazy.Compile(`"(?:tcp_|ip_)?((?:tcp|ip|ipv6)[._](?:payload|stream|srcport|dstport|seq|src|dst))"\s*:\s*\[?\s*"([^"]*)"`)

// tsharkJSON reads -T json and -T ek, with all fields or with those of -e.
func tsharkJSON(text []byte) (chunks []chunk, _ error) {
	if !has(text, `"layers"`) {
		return nil, nil
	}
	for packet := range bytes.SplitSeq(text, []byte(`"layers"`)) {
		f := map[string]string{}
		for _, m := range jsonField().FindAllSubmatch(packet, -1) {
			f[strings.NewReplacer("_", ".", "ipv6", "ip").Replace(string(m[1]))] = string(m[2])
		}
		c := chunk{conn: f["tcp.stream"], from: f["ip.src"] + f["tcp.srcport"] + f["ip.dst"] + f["tcp.dstport"], data: unhex([]byte(f["tcp.payload"]))}
		if seq, err := strconv.ParseUint(f["tcp.seq"], 10, 32); err == nil && f["tcp.srcport"] != "" && (c.conn != "" || f["tcp.dstport"] != "") {
			c.seq, c.numbered = uint32(seq), true
		}
		chunks = append(chunks, c)
	}
	return chunks, nil
}

// tsharkFields reads -T fields with several columns. Those with addresses and ports are the direction.
func tsharkFields(text []byte) (chunks []chunk, _ error) {
	const maxColumns = 64
	if !has(text, "000") {
		return nil, nil
	}
	var rows [][]string
	for raw := range bytes.Lines(text) {
		n := bytes.Count(raw, []byte("\t")) + bytes.Count(raw, []byte(",")) + bytes.Count(raw, []byte(";"))
		if n == 0 && len(rows) == 0 && len(raw) > 200 || n > maxColumns { // a warning of tshark can come first
			return nil, nil
		}
		if n == 0 && len(rows) == 0 {
			continue
		}
		line := string(raw)
		separator := "\t"
		if i := strings.IndexAny(line, ",;"); i >= 0 && !strings.Contains(line, separator) {
			separator = line[i : i+1]
		}
		row := strings.Split(line, separator)
		if len(rows) > 0 && len(row) != len(rows[0]) && strings.TrimSpace(line) != "" {
			return nil, nil
		}
		for i := range row {
			row[i] = strings.Trim(row[i], " \r\n\"")
		}
		if len(row) > 1 && !slices.Contains(row, "tcp.payload") {
			rows = append(rows, row)
		}
	}
	payload := payloadColumn(rows)
	if payload < 0 {
		return nil, nil
	}
	rows = slices.DeleteFunc(rows, func(row []string) bool { return row[payload] == "" })
	chunks = make([]chunk, len(rows))
	for i, row := range rows {
		chunks[i].data = unhex([]byte(row[payload]))
		if chunks[i].data == nil {
			return nil, nil
		}
	}
	for column := range rows[0] {
		if isDirection(rows, column, chunks) {
			for i, row := range rows {
				chunks[i].from += row[column] + " "
			}
		}
	}
	return chunks, nil
}

// payloadColumn returns the first column in which a frame begins, or -1.
func payloadColumn(rows [][]string) int {
	const shortest = 2 * 14 // digits of a request
	for _, row := range rows {
		i := slices.IndexFunc(row, func(cell string) bool { return len(cell) >= shortest && frameLen(unhex([]byte(cell))) > 0 })
		if i >= 0 && len(rows) > 1 {
			return i
		}
	}
	return -1
}

// isDirection reports whether a column has addresses or ports, rather than numbers that count.
func isDirection(rows [][]string, column int, chunks []chunk) bool {
	values, lengths := map[string]bool{}, true
	for i, row := range rows {
		port, err := strconv.ParseUint(row[column], 10, 16)
		if _, notAddr := netip.ParseAddr(row[column]); notAddr != nil && (err != nil || port < 1024) {
			return false
		}
		values[row[column]], lengths = true, lengths && int(port) >= len(chunks[i].data) && int(port) < len(chunks[i].data)+200
	}
	return !lengths && len(values) <= len(rows)/2+1
}

var (
	socatHead = lazy.Compile(`^([<>]) \d{4}/\d\d/\d\d [\d:.]+ +length=\d+ from=\d+`)
	socatRow  = lazy.Compile(`^(?: [0-9a-f]{2})+`)
)

// socatLog reads socat -x, also with -v.
func socatLog(text []byte) (chunks []chunk, _ error) {
	if !has(text, " length=") {
		return nil, nil
	}
	from := ""
	for line := range bytes.Lines(text) {
		if m := socatHead().FindSubmatch(line); m != nil {
			from = string(m[1])
		} else if row := socatRow().Find(line); row != nil && from != "" {
			chunks = append(chunks, chunk{from: from, data: unhex(row)})
		}
	}
	return chunks, nil
}

var (
	packetLine = lazy.Compile(`(?m)^\d\d:\d\d:\d\d\.\d+ .*IP6? .*Flags \[.*\r?\n.{0,20}(?:E\.|` + "`" + `)`)
	odLine     = lazy.Compile(`^0000000  \\0  \\0 `)
)

// packetDumps reads the dumps of tcpdump -x and tshark -x if several have data. It ignores those that are
// no packets, such as the messages that tshark has reassembled.
func packetDumps(text []byte) (chunks []chunk, _ error) {
	if !has(text, "0x0000:") && has(text, " Flags [") && packetLine().Match(text) {
		return nil, errors.New("tcpdump -A prints most bytes as dots; use tcpdump -X, or tcpdump -w FILE and kscope capture")
	}
	if bytes.Count(text, []byte("0x0000:"))+bytes.Count(text, []byte("\n0000  ")) < 2 || has(text, "Decrypted TLS") {
		return nil, nil
	}
	for _, dump := range findDumps(text) {
		if c := packetChunk(dump.data); len(c.data) > 0 {
			chunks = append(chunks, c)
		}
	}
	if len(chunks) < 2 {
		return nil, nil
	}
	return chunks, nil
}

// packetChunk returns the payload of a TCP packet, or a chunk without data.
func packetChunk(b []byte) chunk {
	link, skip, _ := packetLayout(b)
	if skip == 0 {
		return chunk{}
	}
	ip := b[link:]
	header, _ := ipHeader(ip)
	addrs, end := ip[12:20], link+int(binary.BigEndian.Uint16(ip[2:]))
	if ip[0]>>4 == 6 {
		addrs, end = ip[8:40], link+header+int(binary.BigEndian.Uint16(ip[4:]))
	}
	tcp := ip[header:]
	from, to := string(addrs[:len(addrs)/2])+string(tcp[:2]), string(addrs[len(addrs)/2:])+string(tcp[2:4])
	return chunk{conn: min(from, to) + max(from, to), from: from, data: b[skip:max(skip, end)], seq: binary.BigEndian.Uint32(tcp[4:]), numbered: true}
}

// odCharacters reads od -c, which has a column of four characters for each byte.
func odCharacters(text []byte) ([]chunk, error) {
	if !odLine().Match(text) || has(text, "\n*") {
		return nil, nil
	}
	const offset, width = 7, 4
	var data []byte
	for line := range bytes.Lines(text) {
		line = bytes.TrimRight(line, "\r\n")
		for cell := range slices.Chunk(line[min(offset, len(line)):], width) {
			cell = bytes.TrimSpace(cell)
			switch {
			case len(cell) == 0:
				cell = []byte(" ")
			case len(cell) == 2:
				cell = unescape(cell)
			case len(cell) == 3:
				cell = unescape(append([]byte(`\`), cell...))
			}
			if len(cell) != 1 {
				return nil, nil
			}
			data = append(data, cell[0])
		}
	}
	return []chunk{{data: data}}, nil
}
