package atomicfile

import (
	"os"
	"time"
)

// Rename is os.Rename with Retry.
func Rename(from, to string) error {
	return Retry(func() error { return os.Rename(from, to) })
}

// Retry repeats a rename for up to two seconds while Windows says that another program has the file open.
// Virus scanners open a file just after it is written. Elsewhere it tries once.
func Retry(rename func() error) error { return retry(rename, isBusy, pause) }

func pause(d time.Duration) { <-time.After(d) }

const retryFor = 2 * time.Second

func retry(rename func() error, isBusy func(error) bool, wait func(time.Duration)) error {
	for next, waited := time.Millisecond, time.Duration(0); ; next *= 2 {
		err := rename()
		if err == nil || !isBusy(err) || waited >= retryFor {
			return err
		}
		wait(next)
		waited += next
	}
}
