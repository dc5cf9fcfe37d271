package logline

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/diagnosis/cause"
)

// guesses returns the causes of a report that are guessed.
func guesses(r *Report) string {
	var all []string
	for _, p := range r.Problems {
		if p.IsGuess {
			all = append(all, p.ID)
		}
	}
	return strings.Join(all, " ")
}

func TestGuesses(t *testing.T) {
	explain := explainer()
	cases(t, "testdata/guesses.txt", func(want, text string) {
		r := explain(text)
		if got := guesses(r); got != strings.TrimPrefix(want, "-") {
			t.Errorf("%s:\n\tgot %q, want %q", text, got, want)
		}
		if slices.ContainsFunc(r.Problems, func(p Problem) bool { return p.IsGuess && (p.Doubt == "" || p.Harmless) }) {
			t.Errorf("%s: a guess without a doubt in %+v", text, r.Problems)
		}
	})
}

func TestHealthyLogs(t *testing.T) {
	explain := explainer()
	routine := strings.Repeat("INFO Resetting offset for partition orders-0\n", maxExcerpt)
	cases(t, "testdata/healthy.txt", func(_, text string) {
		r := explain(text + "\n" + routine)
		if r.Unexplained > 0 || slices.ContainsFunc(r.Problems, func(p Problem) bool { return !p.Harmless }) {
			t.Errorf("%s: %+v", text, r)
		}
	})
	const retry = "WARN Error while fetching metadata with correlation id 3 : {orders=UNKNOWN_TOPIC_OR_PARTITION}\n"
	for name, text := range map[string]string{
		"at the end":    routine + retry,
		"repeated":      strings.Repeat(retry, 20) + routine,
		"with effect":   retry + "ERROR Topic orders not present in metadata after 60000 ms.\n" + routine,
		"with an error": retry + "ERROR The invoice was lost\n" + routine,
		"final":         retry + "ERROR UnknownTopicOrPartitionException\n" + routine,
	} {
		if p := explain(text).Problems[0]; p.ID != "unknown-topic" || p.Harmless {
			t.Errorf("%s: %+v", name, p)
		}
	}
}

func TestUnknownErrorsAreListed(t *testing.T) {
	var b strings.Builder
	for i := range 3 {
		fmt.Fprintf(&b, "2026-03-01 10:00:0%d ERROR [exec-%[1]d] Billing failed\na.BillingException: outer\n\tat a.B.c(B.java:1)\nCaused by: a.DateException: invoice %[1]d has no date\n", i)
	}
	b.WriteString(`{"time":"2026-03-01T10:00:05Z","level":"error","msg":"no stock","error":"empty shelf"}` + "\n")
	for i := range 2 * MaxUnknown {
		fmt.Fprintf(&b, "ERROR zebra %c%c\n", 'a'+i/26, 'a'+i%26)
	}
	r := explainer()(b.String())
	want := []Unknown{{"a.DateException: invoice 0 has no date", 3, Position{Line: 1}, "2026-03-01 10:00:00", false, 5 * time.Second, 2 * time.Second}, {"no stock: empty shelf", 1, Position{Line: 13}, "2026-03-01T10:00:05Z", false, 0, 0}}
	if len(r.Unknown) != MaxUnknown || r.Unexplained != 4+2*MaxUnknown || !slices.Equal(r.Unknown[:2], want) {
		t.Errorf("%d errors, %d different ones, first %+v", r.Unexplained, len(r.Unknown), r.Unknown[:2])
	}
}

func TestDeepestExceptionIsShown(t *testing.T) {
	r := explainer()("ERROR Not authorized to access topics: [a]\nERROR Task threw an uncaught and unrecoverable exception\na.OuterException: b\nCaused by: a.ZebraException: no stripes")
	if len(r.Problems) != 2 || r.Problems[1].Exception != "a.ZebraException: no stripes" || r.Problems[1].EffectOf != 0 || r.Unexplained != 0 {
		t.Errorf("%+v", r)
	}
}

// forget removes phrases from a vocabulary while f runs.
func forget(v *vocabulary, phrases map[cause.Phrase]int, f func()) {
	saved := map[string]map[int]float64{}
	for p, i := range phrases {
		for _, term := range termsOf(withoutWildcards(p)) {
			if saved[term] == nil {
				saved[term] = maps.Clone(v.uses[term])
			}
			v.uses[term][i]--
			if v.uses[term][i] == 0 {
				delete(v.uses[term], i)
			}
		}
	}
	f()
	maps.Copy(v.uses, saved)
}

// TestNearestCause measures the guesses by words on each phrase and on each real line, for which
// the vocabulary lacks the phrases in them. A guess only counts if it is the cause of such a phrase.
func TestNearestCause(t *testing.T) {
	l := New(catalog.Builtin(), cause.New())
	v, texts := l.vocabulary(), map[string][]string{}
	causesOf := map[cause.Phrase]int{}
	byParts := map[string]cause.Phrase{}
	for _, s := range l.causes.Symptoms() {
		i := slices.IndexFunc(v.causes, func(c cause.Cause) bool { return c.ID == l.causeOf(&s) })
		for _, p := range s.Phrases {
			if i >= 0 && !isMark(&s) {
				texts["phrases"] = append(texts["phrases"], strings.NewReplacer("*", " x ", "%d", "7", "%3d", "7").Replace(string(p)))
				causesOf[p], byParts[fmt.Sprint(cause.Phrase(strings.ToLower(string(p))).Parts())] = i, p
			}
		}
	}
	names, _ := filepath.Glob("testdata/*.txt")
	for _, name := range names {
		cases(t, name, func(_, text string) {
			texts["lines"] = append(texts["lines"], messageOf(text[strings.LastIndexByte(text, '\n')+1:]))
		})
	}
	for kind, all := range texts {
		var known, offers, right int
		for _, text := range all {
			l.search([]byte(text))
			found, want := map[cause.Phrase]int{}, map[string]bool{}
			for _, h := range l.hits {
				if p, ok := byParts[fmt.Sprint(h.parts)]; ok {
					found[p], want[v.causes[causesOf[p]].ID] = causesOf[p], true
				}
			}
			forget(v, found, func() {
				if len(found) == 0 {
					return
				}
				known++
				if id := v.nearest(text); id != "" {
					offers++
					if want[id] {
						right++
					}
				}
			})
		}
		t.Logf("%d %s: %d guesses, %d right", known, kind, offers, right)
		if offers < known/20 || 4*right < 3*offers {
			t.Errorf("%s: too few right guesses", kind)
		}
	}
}

func TestOneProblemForOneException(t *testing.T) {
	const (
		failed = "ERROR WorkerSinkTask{id=a-0} Task threw an uncaught and unrecoverable exception\n"
		trace  = "java.nio.file.NoSuchFileException: /data/o.txt\n\tat org.apache.kafka.connect.file.FileStreamSinkTask.start(FileStreamSinkTask.java:70)\n"
	)
	explain := explainer()
	for text, want := range map[string]string{
		failed + trace:          "connector-failed",
		failed + trace + failed: "connector-failed connect-task-failed",
	} {
		if got := verdicts(explain(text)); got != want {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}
