package apps

import (
	"cmp"
	"strings"

	"github.com/kscope/kscope/internal/diagnosis/logline"
	"github.com/kscope/kscope/internal/diagnosis/model"
	"github.com/kscope/kscope/internal/diagnosis/words"
)

func jobName(j model.Job) string {
	if j.Task < 0 {
		return "connector " + words.Quoted(j.Connector)
	}
	return "task " + words.Quoted(j.Name())
}

// excerpt returns the text of an exception as the end of a sentence, without secrets.
func excerpt(text string) string {
	return cmp.Or(strings.TrimRight(logline.WithoutSecrets(strings.Join(strings.Fields(text), " ")), ".: "), "empty") + "."
}
