package proto

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/types/descriptorpb"
)

// options are the options of a file, a message, an enum or a field. A descriptor has their values, but the
// parser of texts leaves them uninterpreted.
type options interface {
	GetFeatures() *descriptorpb.FeatureSet
	GetUninterpretedOption() []*descriptorpb.UninterpretedOption
}

// written returns the value of an option in the text of a file, or "".
func written(o options, name ...string) string {
	same := func(part *descriptorpb.UninterpretedOption_NamePart, name string) bool {
		return part.GetNamePart() == name && !part.GetIsExtension()
	}
	for _, u := range o.GetUninterpretedOption() {
		if slices.EqualFunc(u.Name, name, same) {
			return optionText(u)
		}
	}
	return ""
}

func optionText(u *descriptorpb.UninterpretedOption) string {
	switch {
	case u.PositiveIntValue != nil:
		return fmt.Sprint(u.GetPositiveIntValue())
	case u.NegativeIntValue != nil:
		return fmt.Sprint(u.GetNegativeIntValue())
	case u.DoubleValue != nil:
		return fmt.Sprint(u.GetDoubleValue())
	}
	return cmp.Or(u.GetIdentifierValue(), u.GetAggregateValue(), string(u.GetStringValue()))
}

// feature returns the value of a feature of editions, such as "IMPLICIT", or "".
func feature(o options, name string) string {
	if set := o.GetFeatures(); set != nil {
		f := set.ProtoReflect().Descriptor().Fields().ByName(protoreflect.Name(name))
		if v := f.Enum().Values().ByNumber(set.ProtoReflect().Get(f).Enum()); v != nil && v.Number() != 0 {
			return string(v.Name())
		}
	}
	words := strings.FieldsFunc(written(o, "features"), func(r rune) bool { return !isWord(byte(r)) })
	if i := slices.Index(words, name); i >= 0 && i+1 < len(words) {
		return words[i+1]
	}
	return written(o, "features", name)
}

// features are the properties of a field that depend on the syntax or the edition.
type features struct {
	implicit, required, packed, utf8, delimited bool
	closed                                      bool // for enums that are defined here
	proto2                                      bool // Java treats all enums as closed in such fields
}

// defaultsOf returns the features of the fields in a file.
func defaultsOf(f *file) features {
	switch f.GetSyntax() {
	case "", "proto2":
		return features{closed: true, proto2: true}
	case "proto3":
		return features{implicit: true, packed: true, utf8: true}
	}
	return features{packed: true, utf8: true}.with(f.GetOptions())
}

// with returns the features as some options change them.
func (f features) with(o options) features {
	if v := feature(o, "field_presence"); v != "" {
		f.implicit, f.required = v == "IMPLICIT", v == "LEGACY_REQUIRED"
	}
	if v := feature(o, "message_encoding"); v != "" {
		f.delimited = v == "DELIMITED"
	}
	if v := feature(o, "enum_type"); v != "" {
		f.closed = v == "CLOSED"
	}
	if v := feature(o, "utf8_validation"); v != "" {
		f.utf8 = v != "NONE"
	}
	if v := cmp.Or(feature(o, "repeated_field_encoding"), written(o, "packed")); v != "" {
		f.packed = v == "PACKED" || v == "true"
	}
	if own, ok := o.(*descriptorpb.FieldOptions); ok && own != nil && own.Packed != nil {
		f.packed = own.GetPacked()
	}
	return f
}

// isEntry reports whether a message is the entry of a map. Registries write it with its option.
func isEntry(m *descriptorpb.DescriptorProto) bool {
	return m.GetOptions().GetMapEntry() || written(m.GetOptions(), "map_entry") == "true"
}
