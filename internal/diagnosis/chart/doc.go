// Package chart samples the model and the account of time, so that pages can draw them on one axis of time.
//
// A [Recorder] looks at the model at even steps. When it has too many samples, it keeps every other one and doubles
// the step. So its memory does not depend on the length of the traffic, and its time hardly does. Commands without
// a page have no Recorder.
//
// A sample is what the traffic, or the last complete poll, had shown by its time. A [Line] ends where the traffic last confirmed it.
package chart
