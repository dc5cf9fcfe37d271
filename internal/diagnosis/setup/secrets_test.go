package setup_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/setup"
)

const (
	secret  = "hunter2"
	secrets = "PW=" + secret + "\nURL=PLAINTEXT://u:" + secret + "@kafka:9092\nODD='x y,#" + secret + "'\n"
)

const properties = `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://0.0.0.0:9092
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT
offsets.topic.replication.factor=3
`

// plantings put the secret into a line.
var plantings = []struct {
	place *regexp.Regexp
	with  []string
}{
	{regexp.MustCompile(`$`), []string{
		" # PW", " $${PW}", "$${PW}", ",$${URL}", ",$${ODD}", "?password=PW", ";password=PW", " -Ddb.password=PW", "$${PW:-PW}", "$${PW:+}$${UNSET:+PW}",
		"\n          PASSWORD=PW", ",\\\nssl.key.password=PW", ", \\\npassword: PW", " *PW", ` required password="PW";`,
	}},
	{regexp.MustCompile(`(://|@|=|: )([\w.]*:\d)`), []string{
		"${1}u:PW@$2", "${1}u:x,y#PW@$2", "${1}u:x@PW@$2", "${1}u:x$$PW@$2", "${1}u:x PW@$2", "${1}PW:1234@$2", "${1}$${PW}$2",
	}},
	{regexp.MustCompile(`(=|: ).*`), []string{"$1$${PW}", "$1$${URL}", "${1}PLAINTEXT://$${PW}:9092"}},
	{regexp.MustCompile(`: .*`), []string{": *PW"}},
	{regexp.MustCompile(`image: `), []string{"image: u:PW@registry.example/", "image: $${PW}/"}},
	{regexp.MustCompile(`- BOOTSTRAP_SERVERS=(.*)`), []string{
		"- JAVA_OPTS=-Db=$1 -Dp=PW", "- BOOTSTRAP_PASSWORD=PW:1234", "- DB=jdbc:x://$1/PW", "- BOOTSTRAP_SERVERS=$1,PW",
		"- A=b\n    command: run --brokers $1 --password PW",
	}},
}

// TestNoSecretIsPrinted plants a secret in each line of each file with a mistake. All outputs are made from the result.
func TestNoSecretIsPrinted(t *testing.T) {
	files := []string{properties, `services:
  kafka: {image: "apache/kafka:4.1.0", environment: {KAFKA_PROCESS_ROLES: none, KAFKA_SSL_KEY_PASSWORD: ` + secret + `}}`}
	for _, m := range mistakes {
		files = append(files, strings.ReplaceAll(m.file, m.old, m.new))
	}
	findings, turn := 0, 0
	for _, file := range files {
		for _, planted := range plant(file) {
			if turn++; testing.Short() && turn%7 != 0 {
				continue
			}
			r, err := setup.Check([]byte(planted), setup.Options{Env: []byte(secrets)})
			all := fmt.Sprint(err)
			if err == nil {
				all, findings = fmt.Sprint(r.Findings, r.Nodes, r.Unknown), findings+len(r.Findings)
				for _, route := range r.Routes {
					all += route.Bootstrap + route.Advertised
				}
			}
			if lower := strings.ToLower(all); strings.Contains(lower, secret) || strings.Contains(lower, "kscopeq") {
				t.Fatalf("got %s\nfor\n%s", all, planted)
			}
		}
	}
	if findings < 1000 {
		t.Errorf("got only %d findings", findings)
	}
}

// plant returns the variants of a file that have the secret in one line.
func plant(file string) (all []string) {
	lines := strings.Split(file, "\n")
	for i, line := range lines {
		if line == "" || strings.HasSuffix(line, ":") {
			continue
		}
		for _, p := range plantings {
			for _, with := range p.with {
				with = strings.ReplaceAll(strings.ReplaceAll(with, "PW", secret), "{"+secret, "{PW")
				if lines[i] = p.place.ReplaceAllString(line, with); lines[i] != line {
					all = append(all, strings.Join(lines, "\n"))
				}
			}
		}
		lines[i] = line
	}
	return all
}

func TestFindingsWithoutTheirSecrets(t *testing.T) {
	env := []byte("HOST=private\nFAR=private.example\nLIST=PLAINTEXT://kafka:9092,HOST://private:9092,HOST://:1\nIMAGE=apache/kafka:4.1.0-rc1")
	for _, test := range []struct{ old, new, want string }{
		{"BOOTSTRAP_SERVERS=kafka:9092", "JAVA_OPTS=-Db=kafka:29092 -Dp=x", "→  Write kafka:9092 in place of kafka:29092."},
		{"HOST://localhost", "HOST://u:p@localhost", `"HOST://***@localhost:9092" is no listener → KAFKA_ADVERTISED_LISTENERS: PLAINTEXT://kafka:9092,HOST://localhost:9092`},
		{"PLAINTEXT://kafka", "PLAINTEXT://${HOST}", "advertises ${HOST}:9092 to it"},
		{"PLAINTEXT://kafka", "PLAINTEXT://${FAR}", ""},
		{"kafka:9092,HOST://localhost:9092", "${FAR}:9092,HOST://localhost:1", "LISTENERS: PLAINTEXT://${FAR}:9092,HOST://localhost:9092"},
		{"PLAINTEXT://kafka:9092,HOST://localhost:9092", "${LIST}", "HOST://***:9092 Keep your own text in place of ***"},
		{"apache/kafka:4.1.0", "${IMAGE}", ""},
	} {
		got := summary(t, strings.Replace(single, test.old, test.new, 1), setup.Options{Env: env})
		if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
			t.Errorf("%s:\n got %s\nwant %s", test.new, got, test.want)
		}
	}
}
