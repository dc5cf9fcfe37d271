// Package unpack opens compressed files, archives and folders.
//
// Decompress removes gzip, zstd, xz, bzip2 and lz4 from a stream. A Set finds the files of one kind in
// folders and in zip and tar archives, also nested, and opens them in any order. Formats are detected
// by content, not by name.
//
// Archives that cannot be read at any position, because they are compressed or come from a pipe, are
// copied to a temporary file that only the user can read. The names in an archive are never used as
// paths. The sizes in archives are checked against the limits before anything is expanded, and those of
// streams while they are read.
package unpack
