// Package client sends requests to Kafka brokers and controllers. It returns each
// request with its response as an [exchange.Exchange], with the time of every step.
//
//	conn, err := client.Dial(ctx, codec, addr, client.Config{})
//	offer, err := conn.Versions(ctx)                 // supported APIs and versions
//	d, err := conn.Call(ctx, request, json)          // a request from JSON
//	x, err := conn.Exchange(ctx, frame)              // a request from bytes
//
// Package client/sasl implements authentication, and package client/javaconf
// reads the configuration files of Kafka's own tools.
//
// # Connecting
//
// [Dial] performs the same steps as Kafka's client: it resolves the host name,
// connects, does the TLS handshake, negotiates versions with ApiVersions, and
// authenticates with SaslHandshake and SaslAuthenticate. If the broker only
// supports SaslHandshake version 0, tokens are sent without a request header.
// When 85 percent of a SASL session's lifetime are over, the next exchange renews
// it on the same connection (KIP-368).
//
// # Guarantees
//
// Every call returns when its context is done, or after Config.Timeout. Memory
// for a response is allocated as its bytes arrive, up to Config.MaxResponse. The
// package never retries a request, and sends no requests of its own except for
// authentication and version negotiation.
//
// Errors of connections are of type [*Error]; [Hint] returns a suggestion for
// them. After an error in the middle of an exchange, a connection is unusable and
// returns [ErrBroken]. Errors do not contain passwords or tokens.
//
// The package is not a producer or consumer: it has no connection pool, no
// metadata cache and no retries.
//
// # Design
//
// The client has three packages. Kerberos, OAuth and Java's key stores need large
// libraries. They are in client/sasl and client/javaconf, so that programs that do not
// import these packages do not link them.
package client
