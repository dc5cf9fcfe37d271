package episode

// Origin is the kind of program that has committed an offset.
type Origin uint8

// The origins.
const (
	// ByConsumer is a program that has read up to the offset, with or without a membership.
	ByConsumer Origin = iota
	// ByTool is a program that has moved the offset without reading.
	ByTool
	// ByUnknown is a commit without members for which the evidence fits both.
	ByUnknown
)
