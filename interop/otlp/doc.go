// Package otlp reads the spans of kscope with the parser of OpenTelemetry's collector.
package otlp
