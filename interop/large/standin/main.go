package main

import (
	"encoding/binary"
	"flag"
	"fmt"
	"io"
	"net"
	"os"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

func main() {
	if err := run(); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func run() error {
	brokers := flag.Int("brokers", 5, "number of brokers, at least 3")
	topics := flag.Int("topics", 500, "number of topics, and of groups")
	stuck := flag.Int("stuck", 0, "number of groups that are stuck")
	outage := flag.Duration("outage", 0, "time after which three brokers are down")
	flag.Parse()
	c := newCluster(*topics, *stuck)
	if *outage > 0 {
		c.outage = time.Now().Add(*outage)
	}
	var listeners []net.Listener
	for range *brokers {
		l, err := net.Listen("tcp", host+":0")
		if err != nil {
			return err
		}
		listeners = append(listeners, l)
		c.ports = append(c.ports, int32(l.Addr().(*net.TCPAddr).Port))
	}
	for id, l := range listeners {
		go broker{c, int32(id)}.accept(l)
	}
	if _, err := fmt.Fprintln(os.Stdout, listeners[0].Addr()); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, os.Stdin)
	return err
}

// broker is one of the brokers of a cluster.
type broker struct {
	*cluster
	id int32
}

func (b broker) accept(l net.Listener) {
	for {
		conn, err := l.Accept()
		if err != nil {
			return // its clients report that
		}
		go func() {
			for b.exchange(conn) == nil {
				continue
			}
			_ = conn.Close() // the client has left, or notices that
		}()
	}
}

// exchange responds to one request.
func (b broker) exchange(conn io.ReadWriter) error {
	be := binary.BigEndian
	var size uint32
	if err := binary.Read(conn, be, &size); err != nil {
		return err
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(conn, frame); err != nil {
		return err
	}
	if b.isDown(b.id) {
		return net.ErrClosed
	}
	request := kmsg.RequestForKey(int16(be.Uint16(frame)))
	request.SetVersion(int16(be.Uint16(frame[2:])))
	clientID := max(int16(be.Uint16(frame[8:])), 0)
	body, out := frame[10+clientID:], slices.Concat(make([]byte, 4), frame[4:8])
	if request.Key() != kmsg.ApiVersions.Int16() { // its body does not matter, and its response has the oldest header
		if request.IsFlexible() {
			body, out = body[1:], append(out, 0)
		}
		if err := request.ReadFrom(body); err != nil {
			return err
		}
	}
	out = b.respond(request).AppendTo(out)
	be.PutUint32(out, uint32(len(out)-4))
	_, err := conn.Write(out)
	return err
}

// respond returns the response to a request. For the APIs without a case, the empty one is right.
func (b broker) respond(request kmsg.Request) kmsg.Response {
	switch q := request.(type) {
	case *kmsg.ApiVersionsRequest:
		return versions(q)
	case *kmsg.MetadataRequest:
		return b.metadata(q)
	case *kmsg.DescribeConfigsRequest:
		return configs(q)
	case *kmsg.DescribeLogDirsRequest:
		return b.directories(q)
	case *kmsg.DescribeACLsRequest:
		return &kmsg.DescribeACLsResponse{Version: q.Version, ErrorCode: securityDisabled}
	case *kmsg.FindCoordinatorRequest:
		return b.coordinators(q)
	case *kmsg.ListGroupsRequest:
		return b.listGroups(q)
	case *kmsg.DescribeGroupsRequest:
		return b.describeGroups(q)
	case *kmsg.OffsetFetchRequest:
		return b.offsets(q)
	case *kmsg.ListOffsetsRequest:
		return b.listOffsets(q)
	case *kmsg.FetchRequest:
		return b.fetch(q)
	}
	return request.ResponseKind()
}
