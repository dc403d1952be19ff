//go:build !linux

package main

import (
	"context"
	"errors"
)

func throttled([]int, float64, func() error) error {
	return errors.New("processes can be slowed only on Linux")
}

func countDiskOps(string) (diskOps, error) {
	return diskOps{}, errors.New("a disk's operations can be counted only on Linux")
}

func withoutPageCache(_ context.Context, _ string, f func()) { f() }
