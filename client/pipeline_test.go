package client_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/exchange"
	"github.com/kscope/kscope/message"
)

// The broker only responds when it has all requests, so a client that waited for each response would time out.
func TestExchangeAllTakesOneRoundTrip(t *testing.T) {
	var requests, responses [][]byte
	for id := range uint32(20) {
		header := binary.BigEndian.AppendUint32([]byte{0, 0, 0, 10, 0, 16, 0, 0}, id) // ListGroups v0
		requests = append(requests, append(header, 0, 0))
		responses = append(responses, append(binary.BigEndian.AppendUint32([]byte{0, 0, 0, 10}, id), make([]byte, 6)...))
	}
	addr := listen(t, func(c net.Conn) {
		if _, err := io.ReadFull(c, bytes.Join(requests, nil)); err == nil {
			_, _ = c.Write(bytes.Join(responses, nil))
		}
	})
	conn, err := client.Dial(t.Context(), message.New(catalog.Builtin(), ""), addr, client.Config{})
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	var all []*exchange.Exchange
	for x, err := range conn.ExchangeAll(t.Context(), requests) {
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, x)
	}
	if len(all) != len(requests) {
		t.Fatal(len(all))
	}
	for i, x := range all {
		if !bytes.Equal(x.Request.Frame, requests[i]) || !bytes.Equal(x.Response.Frame, responses[i]) {
			t.Errorf("exchange %d is %x and %x", i, x.Request.Frame, x.Response.Frame)
		}
	}
}
