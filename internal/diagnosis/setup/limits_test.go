package setup_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kscope/kscope/internal/diagnosis/setup"
)

// numbered returns a text several times, with a number from 10 on in place of each #.
func numbered(text string, n int) string {
	var all strings.Builder
	for i := range n {
		all.WriteString(strings.ReplaceAll(text, "#", fmt.Sprint(10+i)))
	}
	return all.String()
}

func TestManyAliasesAndNetworks(t *testing.T) {
	file := single + "  s: {networks: {" + numbered("n#: {}, ", 100) + "default: {aliases: [" + numbered("a#, ", 2000) + "]}}}"
	if got := summary(t, file, setup.Options{}); got != "" {
		t.Error(got)
	}
}

func TestLimits(t *testing.T) {
	long := strings.Repeat("kafka:9092 ", 20_000)
	with := func(old, new string) string { return strings.Replace(single, old, new+old, 1) }
	for name, test := range map[string]struct{ file, env, want string }{
		"alias":      {"x: &v " + long + "\n" + single + numbered("  s#: {command: *v}\n", 6), "", "more than 1 MiB, also through"},
		"variable":   {single + numbered("  s#: {command: $V}\n", 6), "V='" + long + "'", "more than 1 MiB, also through"},
		"references": {single + "  s: {command: " + strings.Repeat("$$", 50_000) + "}", "", "line 19: its values have more than 1 MiB"},
		".env":       {single, long + long, ".env has more than 256 KiB"},
		"listeners":  {with("PLAINTEXT://:9092", numbered("L#://:#,", 30)), "", "line 10: KAFKA_LISTENERS has more than 32 entries"},
		"voters":     {"node.id=1\ncontroller.quorum.voters=" + numbered("#@a:1,", 500), "", "line 2: controller.quorum.voters has more than 2048 bytes"},
		"ports":      {with(`"9092:29092"`, numbered("#:29092, ", 2000)), "", "more than 2000 ports and addresses"},
		"addresses":  {single + "  s: {command: " + numbered("kafka:# ", 2000) + "}", "", "more than 2000 ports and addresses"},
		"nodes":      {single + numbered("  s#: {image: apache/kafka}\n", 100), "", "more than 100 brokers"},
		"services":   {single + numbered("  s#: {}\n", 500), "", "more than 500 services"},
		"networks":   {single + "  s: {networks: [" + numbered("n#, ", 501) + "]}", "", "line 19: the service has more than 500 networks"},
		"name":       {single + "  s: {hostname: " + strings.Repeat("a", 256) + "}", "", "more than 255 bytes"},
	} {
		if got := summary(t, test.file, setup.Options{Env: []byte(test.env)}); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %.200q, want %q", name, got, test.want)
		}
	}
}
