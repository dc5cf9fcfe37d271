package rules

import (
	"fmt"
	"strconv"

	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/prose"
	"github.com/kscope/kscope/internal/value/format"
)

// usualFormat returns the format of most values of a topic, and the number of all values. The
// format is nil if none has two thirds of at least five.
func usualFormat(t *model.Topic) (usual *model.Format, all int64) {
	for _, f := range t.Formats {
		if f.Kind == format.Empty {
			continue
		}
		if all += f.Count; usual == nil || f.Count > usual.Count {
			usual = f
		}
	}
	if all < 5 || 3*usual.Count < 2*all {
		return nil, all
	}
	return usual, all
}

// formatText describes a format: "JSON", or "Confluent's wire format (schema id 41)".
func formatText(f format.Format) string {
	if f.HasSchemaID() {
		return fmt.Sprintf("%s (schema id %s)", f.Kind, f.SchemaID())
	}
	return f.Kind.String()
}

// record is the place of a record.
type record struct {
	model.Place
	offset int64
}

func quote(text string) string { return strconv.Quote(prose.Cut(text, 60)) }
