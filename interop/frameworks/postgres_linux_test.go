package frameworks_test

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/kscope/kscope/interop/lab"
	"github.com/kscope/kscope/interop/tool"
)

// postgres is a server on loopback.
type postgres struct {
	*testing.T
	programs, data string // directories
	port           string
	isRunning      bool
}

func startPostgres(t *testing.T) *postgres {
	found, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
	if found == nil {
		tool.Require(t, fmt.Errorf("PostgreSQL: %w", tool.ErrMissing))
	}
	_, port, _ := net.SplitHostPort(lab.FreeAddress(t))
	data, err := os.MkdirTemp("", "postgres") // another user cannot enter the directories of the test
	tool.Require(t, err)
	t.Cleanup(func() { os.RemoveAll(data) })
	p := &postgres{T: t, programs: filepath.Dir(found[0]), data: data, port: port}
	p.control("initdb", "-A", "trust", "-U", "shop", "-E", "UTF8", "--locale", "C", "--no-sync")
	p.start()
	t.Cleanup(p.stop)
	return p
}

// control runs a program of the server on its data.
func (p *postgres) control(name string, args ...string) {
	cmd := exec.Command(filepath.Join(p.programs, name), append(args, "-D", p.data)...)
	cmd.Dir = p.data
	if os.Getuid() == 0 { // PostgreSQL refuses to run as root
		const nobody = 65534
		tool.Require(p, os.Chown(p.data, nobody, nobody))
		cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: nobody, Gid: nobody}}
	}
	tool.Require(p, cmd.Run())
}

func (p *postgres) start() {
	p.control("pg_ctl", "start", "-w", "-l", "log", "-o", "-c wal_level=logical -c fsync=off -h 127.0.0.1 -k '' -p "+p.port)
	p.isRunning = true
}

// stop ends the server like a crash.
func (p *postgres) stop() {
	if p.isRunning {
		p.control("pg_ctl", "stop", "-m", "immediate")
		p.isRunning = false
	}
}

// psql returns the command that runs some statements.
func (p *postgres) psql(sql string) *exec.Cmd {
	cmd := exec.CommandContext(p.Context(), filepath.Join(p.programs, "psql"), "-XAtq", "-v", "ON_ERROR_STOP=1", "-h", "127.0.0.1", "-p", p.port, "-U", "shop", "postgres")
	cmd.Stdin = strings.NewReader(sql)
	cmd.Env = append(os.Environ(), "PGCLIENTENCODING=UTF8")
	return cmd
}

// run returns the rows that some statements print.
func (p *postgres) run(sql string) string {
	p.Helper()
	output, err := p.psql(sql).CombinedOutput()
	if err != nil {
		p.Fatalf("%v: %s\n%s", err, output, sql)
	}
	return strings.TrimSpace(string(output))
}
