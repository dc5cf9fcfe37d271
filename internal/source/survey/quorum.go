package survey

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kscope/kscope/client"
	"github.com/kscope/kscope/internal/diagnosis/finding"
	"github.com/kscope/kscope/internal/kraft/doctor"
	"github.com/kscope/kscope/internal/traffic"
	"github.com/kscope/kscope/quorum"
)

// controllerTimeout is the longest time for all requests to one controller. Firewalls often keep clients from the
// controllers.
const controllerTimeout = 3 * time.Second

// examine begins to examine the controllers, if the cluster has any. The result is nil otherwise.
func (s *survey) examine(ctx context.Context) <-chan traffic.Survey {
	n := s.any()
	if s.Quorum == 0 || s.version(n.link, "DescribeQuorum") < 0 {
		return nil
	}
	addr := n.link.Addr()
	options := quorum.Options{Config: *s.config(), Follow: s.MayConnect}
	if s.OnlyPlacement || !s.suitsControllers() {
		options.Follow = func(string) error { return errors.New("only brokers are asked") }
	}
	options.Config.Timeout = max(options.Config.ConnectTimeout, controllerTimeout)
	isSingle := len(s.nodes) == 1
	period := s.Quorum
	if s.Prolong != nil {
		period = min(period, Shortest)
	}
	result := make(chan traffic.Survey, 1)
	go func() {
		cluster := quorum.New(s.codec, []string{addr}, options)
		defer cluster.Close()
		exam, err := doctor.Examine(ctx, cluster, period)
		if err == nil && period < s.Quorum && isUnsettled(exam, addr) {
			first := exam.Before
			if exam, err = doctor.Examine(ctx, cluster, s.Quorum-period); err == nil {
				exam.Before = first
			}
		}
		if err != nil {
			result <- withoutControllers(obstacle{kind: traffic.NotSent, node: -1, reason: "the time was too short"})
			return
		}
		r := conclusions(exam, addr)
		if isSingle { // the operator of a single node knows that there is no spare voter
			r.Findings = slices.DeleteFunc(r.Findings, func(f finding.Finding) bool { return f.Rule == "quorum-single-voter" })
		}
		result <- r
	}()
	return result
}

// isUnsettled reports whether an exam has seen an election or a problem, which a longer exam can decide.
func isUnsettled(exam *doctor.Exam, broker string) bool {
	return exam.HasElection() || finding.Apart(conclusions(exam, broker).Findings...).HasWarnings()
}

// awaitExam waits for the end of an exam, and adds its findings to the summary of a survey that has an end.
func (s *survey) awaitExam() {
	if s.exams.running == nil || s.Watch {
		return
	}
	r := <-s.exams.running
	s.out.feed.Update(func(sum *traffic.Summary) {
		sum.Findings = r.Findings
		sum.Voters = r.Voters
		sum.Unseen = append(sum.Unseen, r.Unseen...)
		sum.Gaps = append(sum.Gaps, r.Gaps...)
	})
}

func withoutControllers(why obstacle) traffic.Survey {
	return traffic.Survey{Gaps: []traffic.Gap{lastingGap(controllers, why, time.Now())}}
}

// conclusions returns the results of an exam of the quorum that began at a broker.
func conclusions(exam *doctor.Exam, broker string) (r traffic.Survey) {
	after := exam.After
	failure := after.Err()
	after.Views = slices.DeleteFunc(after.Views, func(v quorum.View) bool { return v.Addr == broker }) // the broker is no controller
	// Brokers that have stopped stay in the list for minutes.
	if q := after.Quorum; q != nil {
		q.Observers = slices.DeleteFunc(q.Observers, func(o quorum.Replica) bool { return q.Pause(&o) > controllerTimeout })
	}
	reached := slices.ContainsFunc(after.Views, func(v quorum.View) bool { return v.Err == nil })
	switch denied := (*quorum.Error)(nil); {
	case reached:
	case after.Quorum != nil && len(after.Quorum.Voters) > 0:
		r.Unseen = []string{"the views of single controllers (none can be asked from here; see kscope quorum doctor)"}
	case errors.As(failure, &denied) && isDenied(denied.Code.Name):
		return withoutControllers(refusal(controllers, nil, denied.Code.Name))
	case after.Quorum == nil && failure != nil:
		reason := failure.Error() + "; try kscope quorum doctor with their addresses"
		return withoutControllers(obstacle{kind: traffic.Unreachable, node: -1, reason: reason})
	default:
		return traffic.Survey{Unseen: []string{"the controllers (brokers report none)"}}
	}
	r.Voters = voters(exam)
	for _, f := range exam.Findings() {
		if f.Rule != "wrong-address" || reached { // clients need no access to controllers
			f.Rule = doctor.Prefix + f.Rule
			r.Findings = append(r.Findings, f)
		}
	}
	return r
}

// voters returns the voters. A voter has caught up if it has fetched during the exam, and has all that was committed before.
// Old leaders report no times.
func voters(exam *doctor.Exam) (all []traffic.Voter) {
	before, after := exam.Before.Quorum, exam.After.Quorum
	if before == nil || after == nil {
		return nil
	}
	for _, v := range after.Voters {
		hasFetched := !v.LastFetch.Before(before.Now())
		all = append(all, traffic.Voter{ID: v.ID, CaughtUp: hasFetched && v.LogEnd >= before.HighWatermark})
	}
	return all
}

// suitsControllers reports whether the settings for brokers can be tried on controllers. A listener without TLS logs
// a warning for each handshake.
func (s *survey) suitsControllers() bool {
	cfg := s.config()
	own := client.Listener{TLS: cfg.TLS != nil, SASL: cfg.SASL != nil}
	for _, n := range s.nodes {
		if protocol := n.inventory.controllerProtocol; protocol != "" {
			return protocol == own.Protocol()
		}
	}
	return !own.TLS
}

// controllerProtocol returns the security protocol with which a broker reaches controllers, or "".
func controllerProtocol(settings map[string]string) string {
	name, _, _ := strings.Cut(settings["controller.listener.names"], ",")
	for pair := range strings.SplitSeq(settings["listener.security.protocol.map"], ",") {
		listener, protocol, _ := strings.Cut(pair, ":")
		if strings.EqualFold(strings.TrimSpace(listener), strings.TrimSpace(name)) {
			return strings.ToUpper(strings.TrimSpace(protocol))
		}
	}
	return ""
}
