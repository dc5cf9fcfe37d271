package view

import "maps"

// Lessons returns short explanations of how bytes are encoded and why, by their
// ids in data-why. They describe kinds of values; the fields of messages have
// descriptions of their own.
func Lessons() map[string]string {
	all := map[string]string{}
	for _, part := range []map[string]string{containerLessons, textLessons, numberLessons, tagLessons, specialLessons} {
		maps.Copy(all, part)
	}
	return all
}

var containerLessons = map[string]string{
	"msg":   "A message on a connection is sent as a frame: its size, then a header, then the body. Only the size shows where the next message begins.",
	"rec":   "A record's key or value in an internal topic begins with numbers that identify the message and its version. The body follows.",
	"pre":   "Readers look at these bytes first: they identify the message or its version, and so the layout of the rest.",
	"one":   "A single struct with nothing in front of it. Readers must know its type, its version and its end from elsewhere.",
	"frame": "The frame is all that a reader needs to split a connection into messages: an int32 size, then that many bytes.",
	"head":  "The header is read before the body. In a request it contains the API and the version that follow; in a response, the id of the request.",
	"body":  "The fields follow in the order of the schema. Names, types and field numbers are not sent, so both sides must know the layout of the version.",
	"st":    "A struct has no bytes of its own: its fields follow one another, without a length or an end marker.",
	"stf":   "A struct has no bytes of its own. In a flexible version it ends with a count of tagged fields, so that later releases can add some.",
	"sn":    "A struct that can be null begins with an int8. It is 1 here, so the fields follow.",
	"sn0":   "A struct that can be null begins with an int8. It is -1 (ff) here, so nothing follows.",
	"stn":   "In a tagged field, a struct that can be null begins with an unsigned varint. It is 1 here, so the fields follow.",
	"stn0":  "In a tagged field, a struct that can be null begins with an unsigned varint. It is 0 here, so nothing follows.",
	"sz":    "A record begins with its own size, so that readers can skip it without reading its fields.",
	"pm":    "The marker of a struct that can be null: -1 means null, 1 means that the fields follow.",
	"pmu":   "The marker of a struct that can be null, in a tagged field: 0 means null, 1 means that the fields follow.",
	"ar":    "An array is a count, then that many elements. It has no end marker and no size in bytes.",
	"run":   "All elements have the same size, so the position of each one follows from its index.",
	"arc0":  "One byte, 0: the array is null. An empty array would be 1, because compact counts are stored as n+1.",
	"ari0":  "The count is -1 (ff ff ff ff): the array is null. An empty array would have the count 0.",
	"nc":    "A compact count is an unsigned varint of n+1: 2 means one element, 1 means none. That leaves 0 for null.",
	"nc1":   "A compact count is an unsigned varint of n+1, so 1 means no elements. 0 would be null.",
	"ni":    "An int32 count, which always takes four bytes. Record batches and versions that are not flexible use it. -1 would be null.",
	"ni0":   "Four bytes of zero: the array is empty. Null would be ff ff ff ff.",
	"nv":    "Inside records, counts are signed varints. Their zigzag encoding doubles positive numbers, so the count 1 is 02, and 2 is 04.",
	"rs":    "Record batches without a count: only the size in front of them shows where they end. Consumers can receive the last one incomplete.",
	"rs0":   "Null instead of record batches.",
	"nest":  "A bytes field with structured contents. The message itself defines only its length; the contents have a format of their own.",
	"piece": "A part of the compressed bytes. The unpacked data are below.",
	"pack":  "Compressed bytes. The unpacked data below have offsets of their own, because they are not on the wire.",
}

var textLessons = map[string]string{
	"c":   "A compact string: the length plus one as an unsigned varint, then the text in UTF-8. The length counts bytes, not characters.",
	"cb":  "Compact bytes: the length plus one as an unsigned varint, then the bytes.",
	"c1":  "1 means empty, because compact lengths are stored as n+1. 0 would be null.",
	"c0":  "0 means null. Compact lengths are stored as n+1 to make room for it, so empty would be 1.",
	"s":   "An int16 length, then the text in UTF-8. The length counts bytes, not characters, and is at most 32,767.",
	"s0":  "Two bytes of zero: the length of an empty string. Null would be the length -1, ff ff.",
	"sx":  "The length is -1 (ff ff): the string is null. An empty string would have the length 0.",
	"sh":  "This string has an int16 length, although others are compact, because readers need the header before they know the version.",
	"b":   "An int32 length, then the bytes.",
	"b0":  "Four bytes of zero: the length of an empty field. Null would be the length -1, ff ff ff ff.",
	"bx":  "The length is -1 (ff ff ff ff): the field is null. An empty field would have the length 0.",
	"v":   "Inside records, lengths are signed varints. Their zigzag encoding doubles positive numbers, so the length 1 is 02, and 2 is 04.",
	"v0":  "Inside records, lengths are signed varints: 00 means empty. Null would be 01.",
	"vx":  "01 is the signed varint -1: the field is null. Empty would be 00.",
	"lc":  "The length of the field plus one, as an unsigned varint. 0 is reserved for null.",
	"lb":  "The length of the field in bytes, an int32. -1 would be null.",
	"lv":  "The length of the field in bytes, a signed varint. Its zigzag encoding doubles positive numbers. Null would be -1, which is 01.",
	"lsz": "The number of bytes that follow in this record, a signed varint. Its zigzag encoding doubles positive numbers.",
}

var numberLessons = map[string]string{
	"i8":   "One byte in two's complement: -128 to 127.",
	"i8z":  "One byte, zero. Integers have a fixed width that does not depend on their value.",
	"i8n":  "One byte in two's complement: ff is -1, which often means none.",
	"i16":  "Two bytes, the most significant first (big-endian), as in all of Kafka's fixed-width integers.",
	"i16z": "Two bytes although the value is zero, because integers have a fixed width.",
	"i16n": "Two bytes in two's complement, the most significant first: ff ff is -1.",
	"u16":  "Two bytes without a sign, the most significant first: 0 to 65,535. Ports have this type.",
	"u16z": "Two bytes without a sign, although the value is zero.",
	"i32":  "Four bytes, the most significant first (big-endian), as in all of Kafka's fixed-width integers.",
	"i32z": "Four bytes although the value is zero, because integers have a fixed width.",
	"i32n": "Four bytes in two's complement, the most significant first: ff ff ff ff is -1, which often means none.",
	"u32":  "Four bytes without a sign, the most significant first.",
	"u32z": "Four bytes without a sign, although the value is zero.",
	"i64":  "Eight bytes, the most significant first. Offsets, timestamps and producer ids have this width.",
	"i64z": "Eight bytes although the value is zero, because integers have a fixed width.",
	"i64n": "Eight bytes in two's complement, the most significant first: ff in every byte is -1, which often means none.",
	"f":    "Eight bytes: an IEEE 754 floating-point number, the most significant byte first.",
	"fz":   "Eight bytes of zero: the floating-point number 0.",
	"t":    "One byte: 1 is true. Kafka writes only 0 and 1, but reads everything except 0 as true.",
	"tz":   "One byte: 0 is false. Each boolean has a byte of its own.",
	"u":    "16 bytes without a length. Kafka's tools print them as 22 characters of base64url.",
	"uz":   "16 bytes of zero: the UUID that means none. It makes null unnecessary.",
	"uv":   "An unsigned varint: seven bits in each byte, the lowest first. One byte is enough here, so its upper bit is clear.",
	"uvm":  "An unsigned varint of several bytes: seven bits in each byte, the lowest first. A set upper bit means that another byte follows.",
	"zz":   "A signed varint in zigzag encoding: 0, -1, 1, -2 become 0, 1, 2, 3, so that small numbers are short, whatever their sign.",
	"zzm":  "A signed varint of several bytes: seven bits in each byte, the lowest first. In zigzag encoding even numbers are positive and odd ones negative.",
	"zzz":  "A signed varint: zero takes one byte, where an integer would take its full width.",
}

var tagLessons = map[string]string{
	"tc0": "No tagged fields. Every struct of a flexible version has this count, so that later releases can add fields that old readers skip. It is n, not n+1, because it cannot be null.",
	"tc":  "Tagged fields: each has a tag, a size and a value, in ascending order of tags. Fields with their default value are left out.",
	"tn":  "The number of tagged fields. Unlike the counts of arrays it is n, not n+1.",
	"tg":  "The tag of the field: its number in the schema, an unsigned varint.",
	"ts":  "The size of the value in bytes, n and not n+1. Readers that do not know the tag use it to skip the value.",
	"tf":  "A tagged field is sent only if it differs from its default: the tag, the size, then the value in its usual encoding.",
	"tu":  "A tag that this version's schema does not contain, perhaps from a later release. Readers use the size to skip the field.",
	"td":  "The value of an unknown tagged field. Only a schema with this tag describes its contents.",
}

var specialLessons = map[string]string{
	"size": "The size prefix: the number of bytes that follow. It is known only when the rest is written, so writers fill it in last.",
	"ext":  "The number of bytes from here to the end, without this field and those in front of it.",
	"crc":  "CRC-32C (Castagnoli; reflected polynomial 0x82F63B78, initial value and final XOR 0xFFFFFFFF) of everything after this field. Brokers check it and store the batch as received; fields in front of it can change without a new checksum.",
	"crcz": "CRC-32 (IEEE 802.3) of everything after this field. Only the old formats have it.",
	"dl":   "The difference from a base value that the batch contains once, so that each record needs only a small number.",
	"asg":  "The producer numbers the records of a batch from 0. The note has the offset that the broker assigned, which only the response shows.",
	"cd":   "An offset in a compressed message set. If the format makes it relative, it counts back from the last message.",
	"ov":   "If the batch says that the broker sets the time, the timestamp of the batch replaces this one.",
	"told": "Another field determines what these bytes mean.",
	"raw":  "Bytes without a length of their own: they continue to the end of the surrounding structure.",
	"say":  "Bytes in an encoding that is not Kafka's, shown as text.",
	"hide": "A secret: only its size is shown.",
	"rest": "Bytes that belong to no field: the layout ended before them, or reading stopped.",
}
