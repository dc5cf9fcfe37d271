package secure_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

// shell runs commands as a user with named clusters.
type shell struct{ home, path string }

func (s *secured) newShell(t *testing.T) shell {
	kscope, err := tool.Build(t.Context(), t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	sh := shell{t.TempDir(), filepath.Dir(kscope) + ":" + os.Getenv("PATH")}
	t.Setenv("HOME", sh.home)
	t.Setenv("XDG_CONFIG_HOME", sh.home)
	config, _ := os.UserConfigDir()
	dir := filepath.Join(config, "kscope", "clusters")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	servers := func(listener string) string { return "bootstrap.servers=" + s.addr(listener) + "\n" }
	both := servers("BOTH") + saslSSL + s.settings("truststore", "JKS", "trust.jks") + plainLogin(password)
	for file, text := range map[string]string{
		dir + "/prod.properties": both, sh.home + "/my client.properties": both, sh.home + "/secret": password,
		dir + "/scram.properties": servers("SASL") + saslPlain + scramLogin("SCRAM-SHA-512", password),
		dir + "/oauth.properties": servers("SASL") + saslPlain + bearerLogin(),
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return sh
}

// run returns the output of a command, which can end with findings.
func (sh shell) run(t *testing.T, command string) string {
	t.Helper()
	var notes bytes.Buffer
	cmd := exec.CommandContext(t.Context(), "sh", "-c", command)
	cmd.Dir, cmd.Stderr, cmd.Env = sh.home, &notes, append(os.Environ(), "PATH="+sh.path)
	out, err := cmd.Output()
	if err != nil && cmd.ProcessState.ExitCode() != 1 || strings.Contains(string(out)+notes.String(), password) {
		t.Fatalf("%s: %v\n%s%s", command, err, out, &notes)
	}
	return string(out)
}

// commands writes records with each mechanism, lets a group stop at one, and runs what doctor then suggests.
// The tests of seek run at the same time, because doctor mostly waits.
func (s *secured) commands(t *testing.T) {
	sh := s.newShell(t)
	admin, err := lab.NewAdmin(t.Context(), s.node.Addr, "admin", func(err error) { t.Fatal(err) })
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	admin.Create(lab.PlacedTopic("stuck", nil, []*lab.Node{s.node}))
	for _, name := range []string{"prod", "scram", "oauth"} {
		if out := sh.run(t, "yes poison | head -5 | kscope produce "+name+" stuck --write"); !strings.Contains(out, "stored 5 records") {
			t.Fatalf("%s: %s", name, out)
		}
	}
	admin.SetOffsets("billing", "stuck", 1)
	member, err := kgo.NewClient(kgo.SeedBrokers(s.node.Addr), kgo.ConsumerGroup("billing"), kgo.ConsumeTopics("stuck"), kgo.DisableAutoCommit())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(member.Close)
	member.PollFetches(t.Context())
	t.Run("completion", func(t *testing.T) {
		for range 60 { // a busy machine can miss the second that it has
			if strings.HasPrefix(sh.run(t, "kscope __complete doctor prod --group bil"), "billing\n") {
				return
			}
		}
		t.Error("the group is not completed")
	})
	var wg sync.WaitGroup
	flags := fmt.Sprintf("%s --ca '%s' --sasl PLAIN --user %s --password-file secret", s.addr("BOTH"), s.path("server.pem"), user)
	wg.Go(func() { t.Run("repair", func(t *testing.T) { s.repair(t, sh, admin, flags) }) })
	wg.Go(func() { t.Run("seek", func(t *testing.T) { s.seeks(t, sh, admin) }) })
	for name, connection := range map[string]string{"name": "prod", "file": "--command-config 'my client.properties'", "flags": flags} {
		wg.Go(func() { t.Run(name, func(t *testing.T) { sh.followDoctor(t, connection) }) })
	}
	wg.Wait()
}

func (sh shell) followDoctor(t *testing.T, connection string) {
	report, shown := sh.run(t, "kscope doctor "+connection+" --group billing --for 10s --timeout 60 -o json"), ""
	for line := range strings.Lines(report) {
		var finding struct{ Commands []string }
		if err := json.Unmarshal([]byte(line), &finding); err != nil {
			t.Fatal(err)
		}
		for _, command := range finding.Commands {
			t.Log(command)
			if strings.HasPrefix(command, "kscope ") {
				shown += sh.run(t, command)
			}
		}
	}
	if !strings.Contains(shown, "poison") {
		t.Errorf("no command shows the record:\n%s%s", report, shown)
	}
}
