// Package described compares the descriptions of fields with the responses of a real node.
package described
