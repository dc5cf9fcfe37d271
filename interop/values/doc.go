// Package values compares decoded keys and values with what Confluent's deserializers for
// Python return for the bytes of their serializers. The registry is a small local one or, with
// the flag -apicurio, Apicurio.
package values
