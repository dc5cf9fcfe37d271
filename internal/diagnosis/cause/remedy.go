package cause

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kscope/kscope/internal/base/lists"
	"github.com/kscope/kscope/internal/diagnosis/cause/risk"
	"github.com/kscope/kscope/internal/protocol/facts"
)

// remedy is a field "remedy" with the fields "risk" after it. The general one is for no library or platform.
type remedy struct {
	libraries []Library  // for which it replaces the general remedy
	in        []Platform // on which it replaces any other
	on        *platform  // on which it follows the other
	text      string
	first     string // its beginning, for the short form
	risky     []risk.Step
}

func (r *remedy) isGeneral() bool { return r.libraries == nil && r.in == nil && r.on == nil }

// javaNames ends a remedy with settings for a client whose library is unknown.
const javaNames = " These are the configs of the Java client; other libraries can have other names, or lack them."

// Steps returns what to change, with the settings of a library and the advice for some platforms: a text
// with the harmless steps, and those that can do harm. Where the names of settings differ, the name in Java
// follows in parentheses, because most documentation uses it.
func (c Cause) Steps(l Library, on ...Platform) (harmless string, risky []risk.Step) {
	names := c.settings.names(l, on)
	for _, r := range c.selected(l, on) {
		harmless += " " + r.text
		for _, s := range r.risky {
			// The other sentences of a step are void without the one that has the setting.
			if names.has(s.Text) {
				risky = append(risky, risk.Step{Risks: s.Risks, Text: names.translate(s.Text)})
			}
		}
	}
	if l == Unknown && !names.isFramework() && marks().MatchString(harmless) {
		harmless += javaNames
	}
	return names.translate(harmless), risky
}

// moreMark ends the part of a remedy that the short form has, if that is not its firstStep.
const moreMark = " >>"

// firstStep returns the first sentence of a remedy. If that only applies under a condition, the sentence for the other
// case belongs to it.
func firstStep(text string) string {
	sentences := strings.SplitAfter(strings.TrimSpace(text), ". ")
	begins := func(i int, words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.HasPrefix(sentences[i], w) })
	}
	if len(sentences) > 1 && begins(0, "If ", "Nothing", "No action") && begins(1, "Otherwise", "If ") {
		return strings.TrimSpace(sentences[0] + sentences[1])
	}
	return strings.TrimSpace(sentences[0])
}

// Fix returns the first of the harmless steps, and the first of the advice for each platform.
func (c Cause) Fix(l Library, on ...Platform) string {
	names := c.settings.names(l, on)
	var steps []string
	for _, r := range c.selected(l, on) {
		// The client can lack the settings of the first steps.
		steps = append(steps, cmp.Or(names.translate(r.first), firstStep(names.translate(r.text))))
	}
	return strings.TrimSpace(strings.Join(steps, " "))
}

// Fixes returns all harmless steps, for the short form of a problem in a log. The first one may be for another situation.
func (c Cause) Fixes(l Library, on ...Platform) string {
	harmless, _ := c.Steps(l, on...)
	return strings.TrimSuffix(harmless, javaNames)
}

// Remedy returns the result of Steps as one text, in which each risky step follows its risks.
func (c Cause) Remedy(l Library, on ...Platform) string { return risk.After(c.Steps(l, on...)) }

// selected returns the remedy for a client, followed by the additions for its platforms.
func (c Cause) selected(l Library, on []Platform) []remedy {
	isOn := func(p Platform) bool { return c.settings.applies(p, l, on) }
	i := slices.IndexFunc(c.remedies, func(r remedy) bool { return slices.ContainsFunc(r.in, isOn) })
	if i < 0 {
		i = slices.IndexFunc(c.remedies, func(r remedy) bool { return slices.Contains(r.libraries, l) })
	}
	additions := lists.Where(c.remedies, func(r remedy) bool { return r.on != nil && isOn(r.on.id) })
	return append([]remedy{c.remedies[max(i, 0)]}, additions...)
}

// GeneralRemedy returns the remedy for readers of whom nothing is known. It has the settings of Java,
// and the additions for all platforms.
func (c Cause) GeneralRemedy() string {
	var texts []string
	var risky []risk.Step
	for _, r := range c.remedies {
		if r.isGeneral() || r.on != nil {
			texts, risky = append(texts, r.text), append(risky, r.risky...)
		}
	}
	return c.settings.names(Java, nil).translate(risk.After(strings.Join(texts, " "), risky))
}

// Advice returns the additions to the remedy and its replacements for all platforms.
func (c Cause) Advice() (all []Advice) {
	for _, r := range c.remedies {
		platforms := r.in
		if r.on != nil {
			platforms = []Platform{r.on.id}
		}
		for _, p := range platforms {
			text := c.settings.names(Java, []Platform{p}).translate(risk.After(r.text, r.risky))
			all = append(all, Advice{p, c.settings.platform(p).name, text})
		}
	}
	return all
}

// Recommended returns the settings that the remedy for a library marks and the library has, in the form of
// Java: a name, or NAME=VALUE. See [Catalog.Setting].
func (c Cause) Recommended(l Library, on ...Platform) (java []string) {
	names := c.settings.names(l, on)
	for _, r := range c.selected(l, on) {
		for _, mark := range marks().FindAllStringSubmatch(risk.After(r.text, r.risky), -1) {
			if _, ok := names.of(mark[1]); ok && !slices.Contains(java, mark[1]) {
				java = append(java, mark[1])
			}
		}
	}
	return java
}

// Settings returns the names that a library has for the settings in the texts.
func (c Cause) Settings(l Library) (own []string) {
	names, all := c.settings.names(l, nil), c.Recommended(l)
	for _, mark := range marks().FindAllStringSubmatch(c.meaning, -1) {
		all = append(all, mark[1])
	}
	for _, setting := range all {
		java, _, _ := strings.Cut(setting, "=")
		if name, ok := names.of(java); ok && !slices.Contains(own, name) {
			own = append(own, name)
		}
	}
	return own
}

// addRemedy adds a field whose key is "remedy" and some words.
func (t *tables) addRemedy(c *Cause, words []string, f facts.Field) error {
	r := remedy{text: strings.Replace(f.Text, moreMark, "", 1), first: firstStep(f.Text)}
	if first, _, isMarked := strings.Cut(f.Text, moreMark); isMarked {
		r.first = first
	}
	switch {
	case len(words) > 1 && (words[0] == "in" || words[0] == "on"):
		for _, id := range words[1:] {
			if t.settings.platform(Platform(id)) == nil {
				return f.Errorf("unknown platform %q", id)
			}
			r.in = append(r.in, Platform(id))
		}
		if words[0] == "on" && len(r.in) > 1 {
			return f.Errorf("expected one platform")
		} else if words[0] == "on" {
			r.on, r.in = t.settings.platform(r.in[0]), nil
		}
	default:
		var err error
		r.libraries, err = parseLibraries(words, f)
		if err != nil {
			return err
		}
	}
	if r.isGeneral() != (len(c.remedies) == 0) {
		return f.Errorf("expected one general remedy, before the others")
	}
	c.remedies = append(c.remedies, r)
	return nil
}

// addRisk adds a field "risk KIND..." to the remedy above it.
func addRisk(c *Cause, kinds []string, f facts.Field) error {
	if len(c.remedies) == 0 || len(kinds) == 0 {
		return f.Errorf(`expected "risk KIND..." after a remedy`)
	}
	step := risk.Step{Text: f.Text}
	for _, k := range kinds {
		if risk.Kind(k).Harm() == "" {
			return f.Errorf("unknown risk %q", k)
		}
		step.Risks = append(step.Risks, risk.Kind(k))
	}
	last := &c.remedies[len(c.remedies)-1]
	last.risky = append(last.risky, step)
	return nil
}

func parseLibraries(names []string, f facts.Field) (all []Library, err error) {
	for _, name := range names {
		if !slices.Contains(Libraries(), Library(name)) {
			return nil, f.Errorf("unknown library %q", name)
		}
		all = append(all, Library(name))
	}
	return all, nil
}
