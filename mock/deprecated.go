package mock

import "github.com/kscope/kscope/fault"

// Rule describes a fault.
//
// Deprecated: Use [fault.Rule].
type Rule = fault.Rule

// Body contains the fields of a message in Kafka's JSON format.
//
// Deprecated: Use map[string]any.
type Body = map[string]any

// ReadRules reads a file of rules.
//
// Deprecated: Use [fault.ReadRules].
func ReadRules(path string) ([]Rule, error) { return fault.ReadRules(path) }

// ParseRules parses the text of a file of rules.
//
// Deprecated: Use [fault.ParseRules].
func ParseRules(file string, text []byte) ([]Rule, error) { return fault.ParseRules(file, text) }

// Sources returns the values of Rule.Answer.
//
// Deprecated: Use [fault.Sources].
func Sources() []string { return fault.Sources() }
