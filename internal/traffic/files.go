package traffic

import (
	"context"
	"io"
	"os"

	"github.com/kscope/kscope/capture/pcap"
)

// Stdin is the name of the standard input in Files.
const Stdin = "-"

// Files is a Source of capture files, which are merged by time.
type Files struct {
	Names []string
	// Open opens a file, or the standard input.
	Open func(name string) (io.ReadCloser, error)
	// Progress receives the number of bytes that were read. It may be nil.
	Progress func(done int64)
}

// Info implements Source.
func (s *Files) Info() Info {
	if s.Names[0] == Stdin {
		return Info{Name: "stdin", Provides: Everything, Live: true}
	}
	return Info{Name: s.Names[0], Provides: Everything}
}

// Read implements Source. The standard input is read to its end even if the context ends,
// because an interrupt also ends the program that writes to it.
func (s *Files) Read(ctx context.Context, f *Feed) error {
	live := s.Info().Live
	done := int64(0)
	files, err := s.open(f, func(in io.Reader, b []byte) (int, error) {
		if live {
			f.Idle()
		} else if err := ctx.Err(); err != nil {
			return 0, err
		}
		n, err := in.Read(b)
		if done += int64(n); s.Progress != nil {
			s.Progress(done)
		}
		return n, err
	})
	if err != nil {
		return err
	}
	defer files.Close()
	done = 0 // opening has read the beginning of each file
	err = segments(files, f, f.Segment)
	f.Update(func(s *Summary) { s.Dropped, s.Truncated, s.Format = files.Dropped, files.Truncated > 0, files.Format })
	return err
}

// Reread implements Rereader.
func (s *Files) Reread(f *Feed, add func(*pcap.Segment)) bool {
	if info, err := os.Stat(s.Names[0]); err != nil || !info.Mode().IsRegular() || s.Info().Live { // a pipe can only be read once
		return false
	}
	files, err := s.open(f, io.Reader.Read)
	if err != nil {
		return false
	}
	defer files.Close()
	_ = segments(files, f, add) // Read finds the same error
	return true
}

// open opens the files. They are read with a function.
func (s *Files) open(f *Feed, read func(io.Reader, []byte) (int, error)) (*pcap.Files, error) {
	names, open := s.Names, s.Open
	if info := s.Info(); info.Live {
		names, open = []string{info.Name}, func(string) (io.ReadCloser, error) { return s.Open(Stdin) }
	}
	files, err := pcap.OpenFiles(names, func(name string) (io.ReadCloser, error) {
		in, err := open(name)
		return watched{in, read}, err
	})
	if err == nil {
		files.Secrets = f.Keys()
	}
	return files, err
}

// watched is a file that is read with a function.
type watched struct {
	io.ReadCloser
	read func(io.Reader, []byte) (int, error)
}

// Read implements io.Reader.
func (w watched) Read(b []byte) (int, error) { return w.read(w.ReadCloser, b) }

// segments passes the segments of packets to add until the feed is done.
func segments(packets pcap.Source, f *Feed, add func(*pcap.Segment)) error {
	for segment, err := range pcap.Segments(packets) {
		if err != nil {
			return err
		}
		if add(segment); f.Done() {
			break
		}
	}
	return nil
}

// Packets is a Source of packets that are in memory, or come from elsewhere.
type Packets struct {
	Name string
	pcap.Source
}

// Info implements Source.
func (s Packets) Info() Info { return Info{Name: s.Name, Provides: Everything} }

// Read implements Source.
func (s Packets) Read(_ context.Context, f *Feed) error { return segments(s.Source, f, f.Segment) }
