package messagecmd

import (
	"fmt"
	"io"

	"github.com/kscope/kscope/catalog"
	"github.com/kscope/kscope/internal/cli/env"
	"github.com/kscope/kscope/internal/inspect/diff"
	"github.com/kscope/kscope/message"
	"github.com/kscope/kscope/view"
)

// comparison shows messages side by side, as text or as an HTML document.
func (a *app) comparison(from, to []*message.Spec, output string) error {
	var all []*diff.Message
	for i := range from {
		x, err := diff.Messages(from[i], to[i])
		if err != nil {
			return err
		}
		all = append(all, x)
	}
	if output == "html" {
		return view.Document(a.Out, all[0].Title(), diff.Style, func(w io.Writer) error {
			for _, x := range all {
				if err := writeArticle(w, x.Title(), x.HTML); err != nil {
					return err
				}
			}
			return nil
		})
	}
	for i, x := range all {
		if i > 0 {
			fmt.Fprintln(a.Out)
		}
		if err := x.Text(a.Out, (&env.ViewFlags{}).Options(a.Env)); err != nil {
			return err
		}
	}
	return nil
}

// writeArticle writes an HTML article. The title must not contain markup.
func writeArticle(w io.Writer, title string, body func(io.Writer) error) error {
	if _, err := fmt.Fprintf(w, "<article class=\"kscope\">\n<h1>%s</h1>\n", title); err != nil {
		return err
	}
	if err := body(w); err != nil {
		return err
	}
	_, err := fmt.Fprintln(w, "</article>")
	return err
}

func (a *app) releaseComparison(c *catalog.Catalog, releases [2]catalog.Release, output string) error {
	x, err := diff.Releases(c, releases[0], releases[1])
	if err != nil {
		return err
	}
	if output == "page" {
		return x.Text(a.Out, (&env.ViewFlags{}).Options(a.Env))
	}
	return view.Document(a.Out, x.Title(), "", func(w io.Writer) error {
		return writeArticle(w, x.Title(), func(w io.Writer) error { return x.HTML(w, nil) })
	})
}
