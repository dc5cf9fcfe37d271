// Package codecs runs the test vectors through real libraries, with the adapters of the archive of kscope vectors.
// The README of the archive describes what an adapter reads and writes. Only make codecs runs the libraries.
//
// TestLibraries tries all vectors with a current release of each library. It passes while the differences equal the list
// in testdata/known.txt, and DEFECTS.md in the archive lists the defects among them. TestDefects tries defects that their authors
// have corrected: the release before has to fail on the vector that reveals one, and the release after has to pass it.
//
// kscope verify judges the output, with --lenient for a codec that is written by hand. TestGuide runs the program of
// docs/client-guide.md, also without make codecs.
package codecs
