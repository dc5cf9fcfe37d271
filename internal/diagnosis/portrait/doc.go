// Package portrait describes the groups and topics that a user has named, whether or not a rule has found a problem. The rules
// cannot cover every cause, but most problems begin with a change, so the description focuses on changes.
//
// A [Portrait] has one timeline, with the changes in the records from the profiles of the topics, and those of the members and
// commits from the history of the groups. Routine is left out. Its facts are what has no time: accounts, subsets, keys in other
// topics, configs and access. The terminal, the pages and JSON all show this value.
//
// Changes and facts have no severity. A fact only has a weight for how rare it is in a healthy application, so that the unusual
// ones come first.
package portrait
