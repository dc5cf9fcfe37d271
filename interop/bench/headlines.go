package main

import (
	"context"
	"net"
	"os"
	"slices"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/logs"
	"github.com/kscope/kscope/interop/oracle"
	"github.com/kscope/kscope/interop/tool"
)

func (s *summary) decodeMetadata(ctx context.Context) (result, error) {
	all, err := rows(s.codec)
	if err != nil {
		return result{}, err
	}
	s.oracle, err = oracle.StartWarm(ctx, lab.Newest)
	if err != nil {
		return result{}, err
	}
	defer s.oracle.Close()
	r := all[0]
	r.peers = slices.DeleteFunc(r.peers, func(p peer) bool { return p.java == "" })
	ours, scores, err := s.contest(ctx, r)
	if err != nil {
		return result{}, err
	}
	return result{ours: ours, theirs: scores[0].ns}, nil
}

// compare lets kscope and another program take turns.
func compare(ctx context.Context, rounds int, ours, theirs program) (result, error) {
	u, err := alternate(ctx, rounds, ours, theirs)
	if err != nil {
		return result{}, err
	}
	return result{u[0].ns, u[1].ns, u[0].memory}, nil
}

func (s *summary) listCapture(ctx context.Context) (result, error) {
	tshark, err := tool.Path("tshark")
	if err != nil {
		return result{}, err
	}
	r, path := captureRows[0], s.binary+".pcapng"
	defer os.Remove(path)
	if _, err := r.write(s.codec, path); err != nil {
		return result{}, err
	}
	ours, theirs := r.programs(s.binary, tshark, path)
	return compare(ctx, 3, ours, theirs)
}

func (s *summary) diagnoseCapture(ctx context.Context) (result, error) {
	tcpdump, err := tool.Path("tcpdump")
	if err != nil {
		return result{}, err
	}
	path := s.binary + ".pcap"
	defer os.Remove(path)
	if err := writeProduced(s.codec, path, copiedExchanges); err != nil {
		return result{}, err
	}
	return compare(ctx, s.rounds, program{args: []string{s.binary, "report", path}}, program{args: []string{tcpdump, "-r", path, "-w", "-"}})
}

func (s *summary) forwardRequest(ctx context.Context) (result, error) {
	tasks, err := proxyTasks(s.codec)
	if err != nil {
		return result{}, err
	}
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return result{}, err
	}
	defer l.Close()
	go respond(l, tasks)
	ours, plain, err := startForwarders(ctx, s.binary, l.Addr().String())
	if err != nil {
		return result{}, err
	}
	defer ours.stop()
	defer plain.stop()
	us, them, _, err := s.forwardInTurns(tasks[0], ours, plain)
	return result{ours: us, theirs: them}, err
}

func (s *summary) listLog(ctx context.Context) (result, error) {
	dumper, err := logs.NewDumper(ctx, lab.Newest)
	if err != nil {
		return result{}, err
	}
	r := segmentRows[1]
	path, err := logs.Large(ctx, r.codec, r.size)
	if err != nil {
		return result{}, err
	}
	ours, theirs, err := r.measure(ctx, s.binary, path, dumper)
	return result{ours: ours, theirs: theirs}, err
}

func (s *summary) sumTables(ctx context.Context) (result, error) {
	dir, queries, err := prepareTables(ctx, s.binary)
	if err != nil {
		return result{}, err
	}
	defer os.RemoveAll(dir)
	ours, theirs, err := tableRows[1].measure(ctx, s.binary, dir, queries)
	return result{ours.ns, theirs, ours.memory}, err
}
