// Package profile finds what sets the first unread records of a partition apart from those that a group has read.
//
// A record is reduced to its traits: the names and types of the fields of its value, the names of its headers, the
// format of its key, and whether it is large. The read records form a pattern. A difference is a trait that all of
// them have and a later record lacks, or one that the record has and none of them. So whatever varies among the read
// records is no difference. If the group has read too few, its next record is compared with all others.
//
// The formats of values are only counted, because saved checks of all releases have these counts. Package signs
// turns them into differences, and decides which record is a suspect.
//
// # Names and values
//
// A result has names and types, and never a value. The keys of an object can be data, so a key is replaced with "*"
//
//   - if it does not look like an identifier, as ids, addresses and dates do not;
//   - if the read records have no key in common there, so that the object is a map.
//
// Where new keys keep appearing beside the common ones, a new one only counts if all later records have it. A map that
// has had the same few words as its keys in all read records cannot be told from an object with fields.
package profile
