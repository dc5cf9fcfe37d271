// Package controllers examines the quorum of a cluster beside the polls of a survey. A watch repeats that exam.
package controllers
