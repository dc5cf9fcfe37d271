// Package episode derives what has happened to a consumer group in a partition. It imports no source and no rule.
package episode
