package view

import "io"

// HTML writes a section with the byte view, for a page that contains the CSS of Style:
//
//	<section class="kscope">...<pre class="k-grid">...</pre>...<pre class="k-tree">...</pre>...</section>
//
// The section's id is Options.Anchor. Panes describes its contents.
func HTML(w io.Writer, d *Doc, o Options) error {
	p := newPen(w, htmlText)
	p.raw("<section class=\"kscope\"")
	if o.Anchor != "" {
		p.attribute("id", o.Anchor)
	}
	p.raw(">\n")
	err := panes(p, d, o, false)
	p.raw("</section>\n")
	return p.close(err)
}

// Panes writes the byte view without a section around it: the strip, and the grid beside or
// above the tree. It needs a parent of the class kscope.
//
// Bytes and lines are spans with a class for their layer. Their offsets are in
// data-off and data-end, and the number of a byte space other than the input in
// data-space, so that scripts can find the bytes of a line and the reverse. The
// text of the tree equals that of Tree.
func Panes(w io.Writer, d *Doc, o Options) error {
	p := newPen(w, htmlText)
	return p.close(panes(p, d, o, false))
}

// longTree is the number of nodes above which the widths of columns do not depend on their contents.
const longTree = 200

func panes(p *pen, d *Doc, o Options, headings bool) error {
	p.raw("<div class=\"k-view\">")
	strip(p, d)
	p.raw("\n<div class=\"k-panes\"><div class=\"k-bytes\">\n")
	if headings {
		p.element("h3", gridHeading(len(d.Tape.Data)))
	}
	p.raw(`<pre class="k-grid">`)
	grid(p, d, o.Rows)
	p.raw("</pre>\n</div>\n<div class=\"" + pick(len(d.Tape.Nodes) > longTree, "k-fields k-long", "k-fields") + "\">\n")
	if headings {
		p.element("h3", treeHeading)
	}
	p.raw(`<pre class="k-tree">`)
	err := htmlRows(p, d, o)
	p.raw("</pre>\n")
	if d.Roles != nil {
		allRows(p, d)
	}
	p.raw("</div></div></div>\n")
	return err
}
