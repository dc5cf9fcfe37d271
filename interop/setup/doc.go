// Package setup compares the checks of server.properties and Compose files with Kafka's own validation, format and start.
package setup
