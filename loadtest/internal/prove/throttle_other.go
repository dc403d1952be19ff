//go:build !linux

package main

import "errors"

func throttled([]int, float64, func() error) error {
	return errors.New("processes can be slowed only on Linux")
}
