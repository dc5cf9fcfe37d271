package layout

// Told is the relation of bytes to the field that contains their type.
//
// Deprecated: Use [TypedBy].
const Told = TypedBy
