//go:build !linux

package epoll

import "time"

// Nap sleeps. Only the Linux version blocks the thread itself.
func Nap(d time.Duration) { <-time.After(d) }
