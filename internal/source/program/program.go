package program

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"

	"github.com/kscope/kscope/internal/observe/agent"
	"github.com/kscope/kscope/internal/observe/hooks"
	"github.com/kscope/kscope/internal/observe/supervisor"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/traffic"
)

// The methods by which a program is observed.
const (
	Agent       = "agent"
	Relay       = "relay"
	Hooks       = "hooks"
	Breakpoints = "breakpoints"
)

// Methods returns the names of all methods.
func Methods() []string { return []string{Agent, Relay, Hooks, Breakpoints} }

// Source is a traffic.Source that runs a program with the streams and the environment of this
// process. Read returns when the program has ended, whatever happens to its context.
type Source struct {
	Command  []string // the program and its arguments
	Disabled []string // methods
	Ports    []uint16 // of the servers whose connections are relayed; all if there are none
	// Note receives sentences for the user, each one once.
	Note func(string)

	// Set by Read:
	Exit        supervisor.Exit
	Interrupted bool // this process was asked to end

	path     string
	noAgent  error    // why the agent is not used, if the user does not know it yet
	javaSeen bool     // an agent has connected
	failed   []string // see receiver
}

// Find finds the program. If it returns an error, Exit has the code for that.
func (s *Source) Find() (err error) {
	if s.path, err = exec.LookPath(s.Command[0]); err == nil || errors.Is(err, exec.ErrDot) { // the user's PATH has asked for it
		return nil
	}
	s.Exit = supervisor.NotStarted(err)
	return fmt.Errorf("cannot run %s: %w", s.Command[0], cmp.Or(errors.Unwrap(err), err))
}

// Info implements traffic.Source.
func (s *Source) Info() traffic.Info {
	return traffic.Info{Name: filepath.Base(s.Command[0]), Provides: traffic.Everything, Live: true, Present: true}
}

func (s *Source) uses(method string) bool { return !slices.Contains(s.Disabled, method) }

// Read implements traffic.Source. Find must have succeeded.
func (s *Source) Read(ctx context.Context, feed *traffic.Feed) error {
	jar, cached, err := s.loadAgent(ctx) // takes seconds the first time, in which signals have their usual effect
	signals := make(chan os.Signal, 16)
	supervisor.Notify(signals)
	defer signal.Stop(signals)
	interrupts := make(chan os.Signal, 1)
	if signal.Notify(interrupts, syscall.SIGTERM); !signal.Ignored(os.Interrupt) {
		signal.Notify(interrupts, os.Interrupt)
	}
	defer func() { s.Interrupted = len(interrupts) > 0 }() // later ones must not leave the outputs incomplete
	r := newReceiver(feed, s.Note)
	plan := &supervisor.Plan{Path: s.path, Args: s.Command, Relay: s.uses(Relay), Breakpoints: s.uses(Breakpoints), Ports: s.Ports}
	if failed := s.makeFolder(plan, r); failed != nil {
		err = failed
		r.note(fmt.Sprintf("TLS of Java, Python and Node can stay encrypted: %v; set TMPDIR to a writable folder", err))
	} else if jar != nil {
		err = s.offerAgent(plan, r, jar, cached)
	}
	if s.noAgent = err; err != nil && isJava(s.path) {
		r.note(s.withoutAgent())
	}
	s.Exit, err = supervisor.Run(plan, signals, r.supervisor)
	r.close()
	if os.RemoveAll(plan.Private); !s.Exit.Survivors { // these still need the agent and the hooks to start others
		os.RemoveAll(plan.Dir)
	}
	s.javaSeen, s.failed = r.agents > 0, r.failed
	if r.lost > 0 {
		s.Note(prose.CountOf(int(r.lost), "byte was", "bytes were") + " not observed, because kscope was too slow; the program has lost nothing")
	}
	if s.Exit.Survivors {
		s.Note("processes that the program has started are still running, and are no longer observed")
	}
	if s.Exit.Error != "" {
		return errors.New(s.Exit.Error)
	}
	return err
}

// makeFolder creates the folder of the run. Children that run as another user can read the agent and
// the hooks in it, because they would not start otherwise.
func (s *Source) makeFolder(plan *supervisor.Plan, r *receiver) error {
	dir, err := os.MkdirTemp("", "kscope-run-")
	if err != nil {
		return err
	}
	if plan.Dir, err = filepath.Abs(dir); err != nil {
		return err
	}
	plan.Private = filepath.Join(plan.Dir, "private")
	if err := errors.Join(os.Mkdir(plan.Private, 0o700), os.Chmod(plan.Dir, 0o711)); err != nil || !s.uses(Hooks) {
		return err
	}
	if r.keyLog, err = os.OpenFile(filepath.Join(plan.Private, "keylog"), os.O_CREATE|os.O_RDONLY, 0o600); err == nil {
		plan.KeyLog = r.keyLog.Name()
	}
	return err
}

func isJava(path string) bool {
	return slices.Contains([]string{"java", "javaw"}, strings.TrimSuffix(filepath.Base(path), ".exe"))
}

// loadAgent returns the results of agent.Jar, or nothing if the agent is disabled.
func (s *Source) loadAgent(ctx context.Context) (jar []byte, cached string, err error) {
	if !s.uses(Agent) {
		return nil, "", nil
	}
	java := s.path
	if !isJava(java) {
		if java, err = exec.LookPath(filepath.Join(os.Getenv("JAVA_HOME"), "bin", "java")); err != nil {
			java, _ = exec.LookPath("java") // a script can know another place
		}
	}
	if java, _ = filepath.EvalSymlinks(java); filepath.Base(java) == "." {
		return agent.Jar(ctx, "")
	}
	if err := agent.Check(java); err != nil {
		return nil, "", err
	}
	return agent.Jar(ctx, java)
}

// offerAgent makes all JVMs load the agent.
func (s *Source) offerAgent(plan *supervisor.Plan, r *receiver, jar []byte, path string) error {
	// Without a supervisor, nothing keeps the folder for processes that remain.
	if supervisor.Available || path == "" {
		path = filepath.Join(plan.Dir, agent.Name)
		if err := os.WriteFile(path, jar, 0o644); err != nil {
			return err
		}
	}
	contact := filepath.Join(plan.Private, "agent")
	option, err := agent.Option(path, contact)
	if err != nil {
		return err
	}
	if err := r.listen(contact); err != nil {
		return err
	}
	plan.Contact, plan.Env = contact, append(plan.Env, hooks.Prepend("JAVA_TOOL_OPTIONS", option, " "))
	return nil
}

// withoutAgent returns the note about the missing agent, once.
func (s *Source) withoutAgent() string {
	advice := "use kscope proxy"
	if errors.Is(s.noAgent, agent.ErrNoCompiler) {
		advice = "install a JDK, or kscope from the archive of a release"
	}
	hidden := "TLS of Java clients stays encrypted"
	if !supervisor.Available {
		hidden = "Java clients are not observed"
	}
	text := fmt.Sprintf("%s: %v; %s", hidden, s.noAgent, advice)
	s.noAgent = nil
	return text
}

// Notes returns sentences about what a run has seen, and what it could not see. They replace
// those of the summary.
func (s *Source) Notes(all *traffic.Summary) (notes []string) {
	if all.Exchanges > 0 {
		notes = append(notes, prose.Count(int(all.Exchanges), "exchange")+" on "+prose.Count(int(all.Kafka), "connection"))
	}
	switch {
	case all.Encrypted > 0:
		text := prose.Count(int(all.Encrypted), "connection") + " with TLS could not be decrypted, because the TLS library is unknown or its method is not available; " +
			"if they are Kafka's, use kscope proxy, or --keylog if the program can write its secrets"
		if _, err := exec.LookPath("java"); err == nil && s.noAgent != nil {
			text += "; " + s.withoutAgent()
		}
		return append(notes, text)
	case all.Exchanges > 0:
		return notes
	case len(s.failed) > 0:
		return []string{"no Kafka requests; the program could not connect to " + prose.List(s.failed)}
	case !supervisor.Available && s.noAgent != nil:
		return []string{"no Kafka requests; " + s.withoutAgent()}
	case !supervisor.Available && !s.javaSeen:
		return []string{"no Kafka requests; on " + runtime.GOOS + ", only Java clients are observed: use kscope proxy for others"}
	case s.Exit.Relayed && isJava(s.path) && s.uses(Agent) && !s.javaSeen:
		return []string{"no Kafka requests; if the program has another client than kafka-clients, use --disable agent, or kscope proxy for TLS"}
	}
	return []string{"no Kafka requests"}
}
