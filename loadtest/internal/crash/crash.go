// Package crash gives a panic its own exit code.
//
// By default a Go program that panics exits with status 2, which `qianma load` uses for a
// broken ledger. The two must not be confused.
package crash

import (
	"fmt"
	"io"
	"os"
	"runtime/debug"
)

// Code is the exit status of a generator that failed internally: EX_SOFTWARE of sysexits.h.
const Code = 70

// Guard exits with Code after a panic. Every goroutine except the command's own defers it.
func Guard() {
	if why := recover(); why != nil {
		Say(os.Stderr, why)
		os.Exit(Code)
	}
}

// Say prints a panic with its stack, and returns it as an error.
func Say(w io.Writer, why any) error {
	err := fmt.Errorf("the generator panicked: %v (a fault of qianma load, not of the system; there is no verdict)", why)
	fmt.Fprintf(w, "qianma: %v\n%s", err, debug.Stack())
	return err
}
