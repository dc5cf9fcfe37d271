package conform

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/base/pace"
	"github.com/kscope/kscope/internal/node/conform/conversation"
	"github.com/kscope/kscope/internal/protocol/body"
	"github.com/kscope/kscope/jsonform"
	"github.com/kscope/kscope/message"
)

// A play is one run of a conversation, with its own names and one version of each judged API.
type play struct {
	*try
	series   *series
	versions map[string]int16
	values   *conversation.Play
	used     []string   // the APIs of versions that have been sent
	right    []string   // those of them that have had a right response
	behind   []*pending // steps with Meanwhile

	fault   *finding  // that has ended the play
	remarks []finding // other differences
	undone  []string  // names of the requests for the end
	isLate  bool      // it has run out of time
}

// pending is a step that runs beside the others.
type pending struct {
	*play
	step     conversation.Step
	done     chan struct{}
	response *response
}

// patience is the part of the timeout that remains after a play has used it up, so that a defect does not cost
// the whole time in each version.
const patience = 5

func (s *series) newPlay(versions map[string]int16) *play {
	s.played++
	t := s.aside(s.whole)
	t.key = fmt.Sprintf("%s-%d", s.key, s.played)
	t.names = [2]string{groupKey: t.key + "-group", transactionKey: t.key + "-txn"}
	if s.isLate {
		t.timeout = (t.timeout-s.c.Waits)/patience + s.c.Waits
	}
	return &play{try: t, series: s, versions: versions}
}

// setUpTimeouts is the time for creating a topic and finding coordinators, in timeouts of a check.
const setUpTimeouts = 3

// mostTopics is the number of plays with a topic of their own that run at the same time. A broker creates and deletes
// topics one after the other, so more would only make each of them late.
const mostTopics = 4

// takeTurn waits until the play may create a topic, if it does so.
func (p *play) takeTurn() (release func()) {
	if c := p.series.c; c.Topic == nil && !creates(c) {
		return func() {}
	}
	p.topicTurns <- struct{}{}
	return sync.OnceFunc(func() { <-p.topicTurns })
}

func (p *play) run() {
	release := p.takeTurn()
	defer release()
	ctx, cancel := context.WithTimeout(p.whole, setUpTimeouts*p.node.timeout)
	p.ctx = ctx
	p.setUp()
	cancel()
	if p.series.c.Waits > 0 {
		release()
	}
	p.ctx, cancel = context.WithTimeout(p.whole, p.timeout)
	for _, s := range p.series.c.Steps {
		switch {
		case !p.running():
		case s.Await:
			p.await()
		case s.Meanwhile:
			p.begin(s)
		default:
			r := p.request(s)
			p.examine(s, r, p.keep(s, r))
		}
	}
	p.isLate = p.isLate || isPast(p.ctx)
	cancel()
	p.join()
	p.close()
	p.timeout = p.series.timeout
	p.undoAll(p.whole)
}

// recordSpan is more than the milliseconds between the first and the last timestamp of a play.
const recordSpan = 10 * time.Millisecond

const largeBytes = 300_000

// setUp provides what the requests name. A failure there says nothing about the subject of the check.
func (p *play) setUp() {
	c := p.series.c
	if c.Topic != nil || creates(c) {
		p.working("DeleteTopics", allVersions) // otherwise each play would leave a topic behind
	}
	if c.Topic != nil {
		p.ownTopic(c.Topic.Partitions, c.Topic.Configs)
	}
	if creates(c) {
		p.dropTopic(p.key)
	}
	if c.Uses("group") {
		p.findCoordinator(groupKey)
	}
	if c.Uses("txn") {
		p.findCoordinator(transactionKey)
	}
	if p.verdict == Failed {
		p.verdict = Skipped
	}
	if c.Uses("now") { // so that all records in the partition are older
		_ = pace.Wait(p.ctx, recordSpan) // the first request notices the end of the run
	}
	now := time.Now()
	if p.recording != nil {
		now = now.Add(-time.Minute) // so that no time of the broker looks like it
	}
	p.values = &conversation.Play{Brokers: p.brokerIDs(), IsOld: !p.scratch && p.series.check.takesPartition()}
	for _, v := range [][2]string{{"topic", p.topic.name}, {"topicId", p.topic.id}, {"group", p.names[groupKey]},
		{"txn", p.names[transactionKey]}, {"name", p.key}, {"client", p.cfg.ClientID}} {
		p.values.Set(v[0], "", v[1])
	}
	if c.Uses("large") {
		large := strings.Repeat("kscope", largeBytes/len("kscope"))
		p.values.Set("large", "", large)
		p.values.Set("largeBytes", "", base64.StdEncoding.EncodeToString([]byte(large)))
	}
	p.values.Set("now", "timestamp", now.UnixMilli())
	if p.id >= 0 {
		p.values.Set("node", "", p.id)
	}
	if c.Topic != nil || !c.Uses("topic") {
		p.values.Set("partition", "", int64(0))
	} else {
		p.values.Set("partition", "partition", int64(p.topic.partition))
	}
}

// version returns the version for a step.
func (p *play) version(s conversation.Step) int16 {
	if v, ok := p.versions[s.API]; ok && s.IsJudged() {
		p.used = lists.AppendNew(p.used, s.API)
		return v
	}
	all := p.working(s.API, s.Versions, s.Decisive()...)
	others := lists.Where(all, func(v int16) bool { return p.series.avoided[apiVersion{s.API, v}] == "" })
	if len(others) == 0 && len(all) > 0 {
		p.skip("%s", p.series.avoided[apiVersion{s.API, all[len(all)-1]}])
	}
	if v, ok := p.versions[s.API]; ok && slices.Contains(others, v) {
		p.used = lists.AppendNew(p.used, s.API)
		return v
	}
	return p.pick(others)
}

// begin starts a step on another connection.
func (p *play) begin(s conversation.Step) {
	b := &pending{play: &play{try: p.aside(p.ctx), series: p.series, versions: p.versions, values: p.values.Clone()}, step: s, done: make(chan struct{})}
	p.behind = append(p.behind, b)
	go func() {
		defer close(b.done)
		b.response = b.request(s)
	}()
}

// join waits for the steps on other connections, and takes over their exchanges and their clean-up.
func (p *play) join() (all []*pending) {
	all, p.behind = p.behind, nil
	for _, b := range all {
		<-b.done
		b.close()
		p.undoing = append(p.undoing, b.undoing...)
		for _, api := range b.used {
			p.used = lists.AppendNew(p.used, api)
		}
		if p.running() {
			p.wire = append(p.wire, b.wire...)
			p.verdict, p.words, p.fault = b.verdict, b.words, b.fault
		}
		b.response.t = p.try
	}
	return all
}

func (p *play) await() {
	all := p.join()
	useless := make([][]conversation.Difference, len(all))
	for i, b := range all {
		useless[i] = p.keep(b.step, b.response)
	}
	for i, b := range all {
		p.examine(b.step, b.response, useless[i])
	}
}

// longestPause limits the growing pause between repeated requests.
const longestPause = 400 * time.Millisecond

// request sends a step, and repeats it as clients do, or until the response has the awaited values.
func (p *play) request(s conversation.Step) (r *response) {
	version := p.version(s)
	fields, err := p.values.Request(s)
	if err != nil {
		p.skip("%v", err)
	}
	deadline, _ := p.ctx.Deadline()
	first := len(p.wire)
	for pause, joins := p.poll, 0; p.running(); pause = min(2*pause, longestPause) {
		p.wire = p.wire[:first] // a report has the last attempt
		r = p.send(s.API, version, fields)
		if !p.running() {
			p.noteSilence(s, version, first)
			break
		}
		code := p.codeOf(r)
		isNewMember := s.API == "JoinGroup" && !s.Once && s.With["memberId"] == nil && joins < 2*mostJoins
		switch {
		case isNewMember && code == "MEMBER_ID_REQUIRED":
			fields["memberId"], joins = r.text("MemberId"), joins+1
			continue
		case isNewMember && code == "UNKNOWN_MEMBER_ID" && joins > 0:
			// Whenever a topic is deleted, as by other checks, Kafka forgets the ids that it has offered for empty groups.
			fields["memberId"], joins = "", joins+1
			continue
		case code == "COORDINATOR_NOT_AVAILABLE" && s.API == "FindCoordinator" && pause == p.poll:
			keyType, _ := fields["keyType"].(int)
			p.needReplicas(keyType)
		case slices.Contains(p.series.c.Unless, code), isForbidden(code):
			return r
		case !isTransient(code) && len(p.values.Awaited(s, r.fields)) == 0:
			return r
		}
		// The last request gets its time, so that its response is the reason for the failure.
		p.isLate = time.Until(deadline) < pause+(p.timeout-p.series.c.Waits)/patience
		if p.isLate || pace.Wait(p.ctx, pause) != nil {
			return r
		}
	}
	return &response{}
}

// mostJoins is the number of attempts to join a new group.
const mostJoins = 4

// noteSilence notes the request that had no readable response.
func (p *play) noteSilence(s conversation.Step, version int16, first int) {
	if p.verdict == Failed && len(p.wire) > first {
		p.fault = &finding{apiVersion: apiVersion{s.API, version}, x: p.wire[len(p.wire)-1], fields: []string{conversation.Outcome}, isJudged: s.IsJudged()}
	}
}

// send sends a request, reads the fields of the response, and arranges to undo what it has begun.
func (p *play) send(api string, version int16, fields object) *response {
	if api == "CreateTopics" {
		defer p.uninterrupted()()
	}
	r := p.callVersion(api, version, fields)
	p.read(r)
	if p.codeOf(r) == "NOT_CONTROLLER" {
		r = p.atController(r, api, version, fields)
		p.read(r)
	}
	switch {
	case !p.running():
	case api == "JoinGroup" && r.text("MemberId") != "":
		id := r.text("MemberId")
		p.undoOnce("leave "+id, "LeaveGroup", object{"memberId": id, "members": list{object{"memberId": id}}})
	case api == consumerHeartbeat:
		p.undoOnce("leave", api, object{"memberId": fields["memberId"], "memberEpoch": -1})
	case api == "InitProducerId" && fields["transactionalId"] == p.names[transactionKey] && p.codeOf(r) == "":
		// A new producer aborts the transaction, and gets its response when the markers are written.
		p.undoOnce("abort", api, object{"transactionalId": fields["transactionalId"], "transactionTimeoutMs": 30_000})
	}
	return r
}

// undoOnce registers a request to the coordinator for the end of the play, unless it has one with that name.
func (p *play) undoOnce(name, api string, fields object) {
	if !slices.Contains(p.undone, name) {
		p.undone = append(p.undone, name)
		p.undo(func(t *try) { t.callGroup(api, "ErrorCode", fields) })
	}
}

// read sets the fields of a response.
func (p *play) read(r *response) {
	if !r.isRead() {
		return
	}
	var err error
	r.fields, err = body.Parse(r.spec.AppendJSON(nil, r.tape, message.Frame, jsonform.Options{Unpacked: true}))
	if err != nil {
		p.skip("%s: %v", r.spec, err)
	}
}

// codeOf returns the name of the first error in a response, "" if it has none.
func (p *play) codeOf(r *response) string {
	if d, ok := conversation.FirstError(r.fields); ok {
		return r.errorName(d.Path)
	}
	return ""
}

// isTransient reports whether clients repeat a request at the same coordinator after an error.
func isTransient(code string) bool {
	return slices.Contains([]string{"COORDINATOR_LOAD_IN_PROGRESS", "COORDINATOR_NOT_AVAILABLE", "NOT_COORDINATOR", "CONCURRENT_TRANSACTIONS"}, code)
}

// isForbidden reports whether an error says that the user or the cluster does not allow a request.
func isForbidden(code string) bool {
	return strings.HasSuffix(code, "_AUTHORIZATION_FAILED") || code == "POLICY_VIOLATION"
}
