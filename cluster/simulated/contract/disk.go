package contract

// How a file is opened.
const (
	OpenRead = iota
	OpenCreate
	OpenWrite // and made if it is not there
	OpenDir
)

// Operations that change names on a disk.
const (
	MakeDirs = iota
	Remove
	RemoveAll
	Rename
	Link
)

// Failures of the disk's functions.
const (
	NotExist = -1 - iota
	Exists
	NotEmpty
	NoSpace
	Broken // the disk's own fault: EIO
)
