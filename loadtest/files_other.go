//go:build !unix

package loadtest

import "math"

// openFiles reports no limit, because the limit is unknown on this platform.
func openFiles() uint64 { return math.MaxUint64 }
