package main

import (
	"fmt"
	"net"
	"os"
	"testing"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/mock"
	"github.com/kscope/kscope/mock/broker"
)

// BenchmarkTopic searches, prints and writes the records of a fake broker. It is a part of traffic.pgo.
func BenchmarkTopic(b *testing.B) {
	addr, lines := serveManyOrders(b)
	for _, task := range []struct {
		name string
		args []string
	}{
		{"word", []string{"order-4711"}},
		{"field", []string{"value.total > 998"}},
		{"json", []string{"--from", "start", "-o", "json"}},
	} {
		b.Run(task.name, func(b *testing.B) {
			for b.Loop() {
				runInProcess(b, nil, append([]string{"records", addr, "orders"}, task.args...)...)
			}
		})
	}
	b.Run("produce", func(b *testing.B) {
		for b.Loop() {
			produceFile(b, addr, lines)
		}
	})
}

// serveManyOrders returns the address of a broker with the topic orders, and a file with the lines of its records.
func serveManyOrders(b *testing.B) (addr, file string) {
	handler := broker.New(broker.Options{Topics: map[string]int{"orders": 6}})
	node, err := mock.New(message.New(catalog.Builtin(), ""), mock.Options{Handler: handler})
	if err != nil {
		b.Fatal(err)
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		b.Fatal(err)
	}
	go node.Serve(b.Context(), l)

	const order = `order-%d:{"id":%[1]d,"customer":{"name":"Ada Lovelace","city":"London"},` +
		`"items":[{"sku":"A-17","count":2}],"note":"Leave it at the door.","total":%d}` + "\n"
	var lines []byte
	for i := range 100_000 {
		lines = fmt.Appendf(lines, order, i, i%1000)
	}
	addr, file = l.Addr().String(), writeBenchFile(b, lines)
	produceFile(b, addr, file)
	return addr, file
}

func produceFile(b *testing.B, addr, file string) {
	in, err := os.Open(file)
	if err != nil {
		b.Fatal(err)
	}
	defer in.Close()
	runInProcess(b, in, "produce", addr, "orders", "-K", ":", "--write")
}
