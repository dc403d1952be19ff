package atomicfile

import (
	"errors"
	"syscall"
)

const errorSharingViolation syscall.Errno = 32

func isBusy(err error) bool {
	return errors.Is(err, syscall.ERROR_ACCESS_DENIED) || errors.Is(err, errorSharingViolation)
}
