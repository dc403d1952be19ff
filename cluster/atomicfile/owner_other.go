//go:build !unix

package atomicfile

import "os"

// keepOwner does nothing: on Windows a new file inherits the permissions of its folder.
func keepOwner(*os.File, string) {}
