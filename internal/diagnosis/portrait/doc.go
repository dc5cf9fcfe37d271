// Package portrait lists what is known about the groups and topics that a user has named, whether or not a rule has found
// something. No catalog has every cause, and a reader can join two facts for which there is no rule.
//
// A fact judges nothing. It only has a weight for how rare such a fact is in a healthy application, so that the
// unusual ones come first.
package portrait
