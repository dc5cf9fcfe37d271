package survey

import "testing"

func TestPartsGrowWithTheFetchLimit(t *testing.T) {
	for limit, want := range map[int64]int64{0: 0, 4: 4, 100: 8, 256: 8, 384: 12, 1024: 32} { // in MiB
		s := &survey{Source: &Source{FetchLimit: limit << 20}}
		part := s.partOf(&budget{bytes: s.FetchLimit}, 8<<20)
		if part.left() != want<<20 {
			t.Errorf("a limit of %d MiB leaves %d bytes, want %d MiB", limit, part.left(), want)
		}
	}
}
