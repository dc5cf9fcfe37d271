package finding

// Unchecked is a check that was not possible.
type Unchecked struct {
	Check   string  `json:"check"`            // such as group-lag
	Subject Subject `json:"subject,omitzero"` // the topic, group or transactional id, if it is known
	Node    *int32  `json:"node,omitempty"`   // the id of the broker that was to be asked
	Error   string  `json:"error,omitempty"`  // the name of the error code that the broker returned
	Reason  string  `json:"reason"`           // a clause, such as "broker 2 closed the connection"
}
