// Package recording is the sink that writes exchanges to a pcapng file, decrypted and without
// other traffic. Only the user can read the file, because it contains records.
package recording
