// Package proxy forwards connections between Kafka clients and brokers, and shows what
// they send.
//
//	p := proxy.New(codec, proxy.Options{Listen: "127.0.0.1:9092", Observe: assembler.Add})
//	addr, err := p.Open("broker-1:9092")      clients connect to addr
//	err = p.Close()
//
// # Addresses
//
// Clients learn the addresses of brokers from responses, and would connect to them
// directly. A Proxy therefore opens a listener for each broker that a response names, and
// replaces the address in the response with that of the listener. The catalog lists the
// fields with addresses (see catalog.Address). All other bytes are forwarded as they arrive,
// without waiting for the end of a message.
//
// The addresses in a version that the catalog lacks cannot be replaced. For APIs with addresses,
// the proxy therefore lowers the versions that brokers offer in ApiVersions to the known ones.
//
// # Observation
//
// An observer receives the traffic as TCP segments, like those of a capture: package capture
// finds the exchanges in them. They have the addresses of the client and of the broker, and
// the responses contain those of the brokers, as in a capture without the proxy.
//
// The proxy does not wait for the observer: it copies the bytes into a buffer of limited size.
// Bytes that do not fit are gaps of known length.
//
// # Faults
//
// Package fault has rules that change, delay or suppress responses. The broker does not get a
// request that a rule refuses. The request has a comment with the place of the rule, so that
// everything that shows the exchange can mark it.
//
// # TLS
//
// With a certificate, the proxy decrypts what clients send, and encrypts it for the brokers if
// they use TLS. Otherwise it forwards TLS as it is. It cannot replace addresses then, so clients
// must find it by the names of the brokers (KeepAddresses). SASL is left to clients and brokers.
//
// # Guarantees
//
// Apart from addresses and these versions, both sides receive the bytes that the other one has sent, also if they
// are not Kafka's. If one side stops reading, the proxy stops reading from the other one. If
// a side closes one direction of a connection, or resets it, the other side sees the same.
// An idle connection holds no buffers.
package proxy
