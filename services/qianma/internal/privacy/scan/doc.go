// Package scan is `qianma scan`: it looks for people and tubes in files, as somebody would who
// has the disks and the keys.
//
// It asks no process and opens no store, so it also finds what a store has deleted and not yet
// removed. It writes nothing. It reports every file that is neither Qianma's own nor plain text.
//
// # What is searched
//
// `qianma scan` searches these contents:
//
//   - Store tables and manifests: every version of every key, deleted keys and ranges, and compressed
//     blocks.
//   - Raft logs and JetStream: all entries, including truncated, expired and overwritten entries that can
//     still be read.
//   - Proposals and spools: encrypted rows. A host without `person.key` and `contact.key` needs
//     `--person-key`.
//   - Trips and visits: a person's index tags, if the directory has whole day keys. With only key shares,
//     or no keys, the scan fails unless you add `--skip-trips`.
//   - Backups: every chunk, including unreferenced chunks. Copy a bucket to a folder first.
//   - UTF-8 text and Qianma's other files: the bytes.
//   - Any other file: the bytes, or the members of zip, xlsx, tar and gzip files. Such a file never counts
//     as fully read.
//
// Pseudonyms are found as bytes, text, hex and base64. Numbers are also found with spaces or dashes, in
// full-width form, in UTF-16 and in 15-digit form. Paths are searched too, and the report masks numbers in
// them. Texts under six characters are not searched. A barcode also matches inside a longer barcode.
//
// The scan does not find names, digests, Bloom filters, encoded attachments, or a number inside another
// person's encrypted note or document. It decrypts a proposal's fact, but not the second copy in the
// store's rows. It reports a partly overwritten raft entry as unreadable; such an entry is newer than the
// last purge.
//
// An empty data or backup folder fails the scan. The control machine has no stores, so its scan needs
// `--only-here`.
//
// After a closing, list pseudonyms or tubes, because the keys are gone. Remaining backup chunks count as
// unread. If the scan includes backups or leftover files, add `--skip-trips` once `qianma close --check`
// passes.
package scan
