package value

import (
	"sync"
	"testing"
)

// TestPrefetch has a source that only responds when it has all requests.
func TestPrefetch(t *testing.T) {
	const ids = 5
	var requests sync.WaitGroup
	requests.Add(ids) // a further request would panic
	d := NewDecoder(Options{Source: sourceFunc(func(ID) (Definition, error) {
		requests.Done()
		requests.Wait()
		return Definition{Format: Avro, Text: []byte(`"int"`)}, nil
	})})
	valueOf := func(i int) []byte { return []byte{0, 0, 0, 0, byte(1 + i%ids), 14} }
	d.Missing = func() {
		ahead := d.Prefetch()
		for i := range 2 * ids {
			ahead.Add("orders", []byte("key"), valueOf(i), nil)
		}
		ahead.Wait()
	}
	for i := range ids {
		if r := d.Value("orders", valueOf(i), nil); string(r.JSON) != "7" {
			t.Errorf("value %d is %s: %v", i, r.JSON, r.Err)
		}
	}
}
