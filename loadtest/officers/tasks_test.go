package main

import "testing"

// Goal: those who are to owe a test are neither swabbed by preload, which would settle it, nor on a list already.
func TestWhoOwesATestIsNotPreloaded(t *testing.T) {
	b := &bench{options: options{people: 100}}
	b.next(40)
	for _, want := range []int{100, 130} {
		if got := b.untested(30); got != want {
			t.Errorf("they begin at %d, want %d", got, want)
		}
	}
}
