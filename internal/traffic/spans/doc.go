// Package spans sends exchanges to a collector of OpenTelemetry.
//
// Clients that trace their records write the context into a header, traceparent (W3C Trace
// Context). A Produce request or Fetch response with such records becomes a span of the same
// trace, which shows how long the broker took and where the time between producer and consumer
// went. Other exchanges have no context, and no span.
//
// Spans are sent as JSON over HTTP (OTLP). If the collector is slow or missing, they are
// discarded: a capture never waits for it.
//
// # Design
//
// Spans are written without the SDK of OpenTelemetry. Its JSON format over HTTP needs a
// few structs. The SDK with its exporter adds 8 MB to a program, mostly for gRPC, which is
// not used.
package spans
