package content_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/kscope/kscope/internal/value/content"
	"github.com/kscope/kscope/record"
)

func TestNewestKeepsCopiesOfTheLastRecords(t *testing.T) {
	halves := [2]content.Newest{{Most: 3}, {Most: 3}}
	var buffer []byte
	for _, i := range rand.New(rand.NewPCG(1, 2)).Perm(100) {
		buffer = fmt.Appendf(buffer[:0], "v%d", i)
		halves[i%2].Add("t", int32(i%2), &record.Record{Offset: int64(i / 2), Timestamp: int64(i), Value: buffer})
	}
	halves[0].Merge(&halves[1])
	got := ""
	for _, r := range halves[0].Records() {
		got += fmt.Sprintf("%d@%d=%s ", r.Partition, r.Offset, r.Value)
	}
	if want := "1@49=v99 0@49=v98 1@48=v97 "; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
