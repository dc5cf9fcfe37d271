package large

import (
	"bufio"
	"bytes"
	"context"
	"io"
	"net/http"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"time"
)

const (
	interval = 15 * time.Second        // between two polls
	watched  = 4*interval + interval/2 // the time for which a watch or a page is measured: five polls
	stagger  = interval * 2 / 5        // from a poll of a watch to that of the page beside it
)

var (
	webAddress = regexp.MustCompile(`http://\S+`)
	// collection matches the milliseconds of processor time in a line of GODEBUG=gctrace=1.
	collection = regexp.MustCompile(`^gc \d+ @.* ms clock, ([\d.+/]+) ms cpu`)
)

// tracingCollections returns an environment in which a program prints a line for each garbage collection.
func tracingCollections() []string { return append(os.Environ(), "GODEBUG=gctrace=1") }

// serve runs a service while a function uses it. The argument of that waits for its address.
func (s *site) serve(use func(address func() string), args ...string) cost {
	cmd := exec.CommandContext(s.Context(), s.kscope, args...)
	cmd.Env = tracingCollections()
	out, err := cmd.StdoutPipe()
	s.check(err)
	cmd.Stderr = cmd.Stdout
	s.check(cmd.Start())
	urls, collected := make(chan string, 1), make(chan float64)
	go func() { collected <- readOutput(out, urls) }()
	use(func() string { return <-urls })
	s.check(cmd.Process.Signal(os.Interrupt))
	seconds := <-collected
	if err := cmd.Wait(); s.outage == 0 { // problems set the exit code of a watch
		s.check(err)
	}
	return costOf(cmd.ProcessState, seconds)
}

// readOutput passes on the first address in the output of a service, and returns the seconds of its garbage collections.
func readOutput(out io.Reader, urls chan<- string) (seconds float64) {
	defer close(urls)
	hasURL, scanner := false, bufio.NewScanner(out)
	for scanner.Scan() {
		if url := webAddress.FindString(scanner.Text()); url != "" && !hasURL {
			urls <- url
			hasURL = true
		}
		if m := collection.FindStringSubmatch(scanner.Text()); m != nil {
			for part := range strings.FieldsFuncSeq(m[1], func(c rune) bool { return c == '+' || c == '/' }) {
				ms, _ := strconv.ParseFloat(part, 64) // the pattern has only numbers
				seconds += ms / 1000
			}
		}
	}
	return seconds
}

// poll returns the time of a later poll with its scrape, and the peak of all.
func (s *site) poll(flags ...string) cost {
	const settled, measured = 2, 3
	var used []float64
	c := s.serve(func(address func() string) {
		url := address()
		time.Sleep(interval * 2 / 3) // between two polls
		for range settled + measured {
			used = append(used, s.scrape(url))
			time.Sleep(interval)
		}
	}, append([]string{"doctor", s.addr, "--metrics", "127.0.0.1:0"}, flags...)...)
	c.seconds = (used[len(used)-1] - used[settled-1]) / measured
	return c
}

// scrape returns the processor time that a service has used so far.
func (s *site) scrape(url string) (seconds float64) {
	request, err := http.NewRequestWithContext(s.Context(), http.MethodGet, url, nil)
	s.check(err)
	request.Header.Set("Accept-Encoding", "identity")
	r, err := http.DefaultClient.Do(request)
	s.check(err)
	for scanner := bufio.NewScanner(r.Body); scanner.Scan(); {
		if value, ok := bytes.CutPrefix(scanner.Bytes(), []byte("process_cpu_seconds_total ")); ok {
			seconds, err = strconv.ParseFloat(string(value), 64)
			s.check(err)
		}
	}
	s.check(r.Body.Close())
	return seconds
}

func (s *site) watch() cost { return s.watchWhile(func() { time.Sleep(watched) }) }

// watchWhile returns the cost of a watch that runs until a function returns.
func (s *site) watchWhile(wait func()) cost {
	return s.serve(func(func() string) { wait() }, "doctor", s.addr, "--watch", "--interval", interval.String())
}

// deployment returns the cost of the command in deploy/kubernetes-doctor.yaml, with a scrape for each poll. The state of a watch grows
// until it has asked for everything again, after 20 polls, so this has more of them, at a shorter interval.
func (s *site) deployment() cost {
	const polls, short = 25, interval / 3
	return s.serve(func(address func() string) {
		url := address()
		for range polls {
			time.Sleep(short)
			s.scrape(url)
		}
	}, "doctor", s.addr, "--watch", "--metrics", "127.0.0.1:0", "--interval", short.String())
}

// ui returns the cost with an open page. Like a browser, it loads the overview again at each change.
func (s *site) ui() cost {
	return s.serve(func(address func() string) {
		ctx, cancel := context.WithTimeout(s.Context(), watched)
		defer cancel()
		url, overview := address(), []byte{}
		events := s.get(ctx, url+"events?rounds=1")
		defer events.Close()
		for scanner := bufio.NewScanner(events); scanner.Scan(); {
			if strings.HasPrefix(scanner.Text(), "data:") {
				page := s.get(s.Context(), url+"sheet")
				overview, _ = io.ReadAll(page) // a part fails below
				s.check(page.Close())
			}
		}
		if !bytes.Contains(overview, []byte("service-0")) {
			s.Fatalf("the overview has no group:\n%s", overview)
		}
	}, "ui", s.addr, "--interval", interval.String())
}

func (s *site) get(ctx context.Context, url string) io.ReadCloser {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	s.check(err)
	r, err := http.DefaultClient.Do(request)
	s.check(err)
	return r.Body
}
