// Package refusals compares the fake broker with Kafka for requests in which one field is changed.
//
// testdata/requests.txt has valid requests for the APIs of the fake broker, each with the requests that create
// its state. A seed chooses one of them, a version, a field and a new value. Both nodes get the result, and
// agree if both close the connection, or if their responses have the same set of error codes. Kafka's responses
// are also compared with the descriptions of their fields. TestSpecialValues sends the values that descriptions name in the
// requests of other APIs. TestPages sends each example under "Kafka refuses" to a broker or a controller, and has the node
// return the special values that the descriptions of responses name.
//
//	go test ./refusals -v -args -seed 7 -n 1000    lists the differences
//	go test ./refusals -update                     records Kafka's verdicts for internal/protocol/refusal
package refusals
