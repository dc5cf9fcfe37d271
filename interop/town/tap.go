package town

import (
	"context"
	"encoding/binary"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// This file lets the clients keep their journals at their sockets, because the libraries commit and join in the
// background. It decodes with franz-go, so that the truth does not depend on kscope.

// notingDialer opens connections whose exchanges go to a diary.
type notingDialer struct {
	dialer *net.Dialer
	diary  *diary
}

// DialContext is like that of net.Dialer.
func (d notingDialer) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	c, err := d.dialer.DialContext(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	return &tap{Conn: c, diary: d.diary, pending: map[int32]sentRequest{}}, nil
}

// tap is a connection that pairs its requests and responses.
type tap struct {
	net.Conn
	diary *diary

	mu             sync.Mutex
	sent, received frames
	pending        map[int32]sentRequest // by their correlation ids
}

type sentRequest struct {
	kmsg.Request
	at time.Time
}

// frames has the bytes of one direction after the last complete frame.
type frames []byte

// add returns the frames that some bytes complete, without their sizes.
func (f *frames) add(data []byte) (complete [][]byte) {
	const sizeBytes = 4
	*f = append(*f, data...)
	for len(*f) >= sizeBytes {
		end := sizeBytes + int(binary.BigEndian.Uint32(*f))
		if len(*f) < end {
			break
		}
		complete = append(complete, (*f)[sizeBytes:end])
		*f = (*f)[end:]
	}
	return complete
}

// Write notes the requests first, because the response can arrive before the call returns.
func (t *tap) Write(data []byte) (int, error) {
	t.mu.Lock()
	for _, frame := range t.sent.add(data) {
		t.noteRequest(frame)
	}
	t.mu.Unlock()
	return t.Conn.Write(data)
}

// Read implements net.Conn.
func (t *tap) Read(data []byte) (int, error) {
	n, err := t.Conn.Read(data)
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, frame := range t.received.add(data[:n]) {
		t.noteResponse(frame)
	}
	return n, err
}

func (t *tap) noteRequest(frame []byte) {
	r := kbin.Reader{Src: frame}
	key := kmsg.Key(r.Int16())
	if key == kmsg.Fetch || key == kmsg.ApiVersions {
		return // the diary needs neither, and their responses are large or irregular
	}
	request := key.Request()
	request.SetVersion(r.Int16())
	id := r.Int32()
	r.NullableString() // the client id
	if request.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	if request.ReadFrom(r.Src) == nil {
		t.pending[id] = sentRequest{request, time.Now()}
	}
}

func (t *tap) noteResponse(frame []byte) {
	r := kbin.Reader{Src: frame}
	id := r.Int32()
	request, ok := t.pending[id]
	if !ok {
		return
	}
	delete(t.pending, id)
	response := request.ResponseKind()
	if response.IsFlexible() {
		kmsg.SkipTags(&r)
	}
	if response.ReadFrom(r.Src) == nil {
		t.diary.exchange(request, response)
	}
}
