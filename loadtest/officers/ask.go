package main

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"qianma/services/client"
)

// door is the HTTP endpoint of one process.
type door struct{ carrier, base string }

var connections = &http.Client{Timeout: time.Minute, Transport: &http.Transport{MaxIdleConnsPerHost: 2 * phones}}

// ask reads the answer of a GET, or of a POST with a body, into v.
func (d door) ask(path string, body, v any) error {
	if err := client.Call(context.Background(), connections, d.base, client.Request{Path: path, Body: body}, v); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return nil
}

type object = map[string]any

const batch = 1000 // rows of a request

// send sends rows in batches, and fails unless every row is accepted.
func (d door) send(path string, rows []object) error {
	for part := range slices.Chunk(rows, batch) {
		var out struct {
			Summary map[string]int
			Rows    []struct{ Status, Code string }
		}
		if err := d.ask(path+"?ack=committed", object{"rows": part}, &out); err != nil {
			return err
		}
		for _, r := range out.Rows {
			if r.Status != "accepted" {
				return fmt.Errorf("%s: a row was %s (%s)", path, r.Status, r.Code)
			}
		}
	}
	return nil
}

// shown is a person's code.
type shown struct {
	Colour, Level string
	Reasons       []string
}

// codes asks one display for the codes of people.
func (d door) codes(people []string) ([]shown, error) {
	out := make([]shown, 0, len(people))
	for part := range slices.Chunk(people, batch) {
		rows := make([]object, len(part))
		for i := range part {
			rows[i] = object{"person": part[i]}
		}
		var page struct{ Codes []shown }
		if err := d.ask("/v1/codes/batch", object{"rows": rows}, &page); err != nil {
			return nil, err
		}
		out = append(out, page.Codes...)
	}
	return out, nil
}

// phone asks for one code as a phone does.
func (d door) phone(person string) (colour string, err error) {
	var one struct{ Colour string }
	err = d.ask("/v1/code?person="+person, nil, &one)
	return one.Colour, err
}

// patience is how long to wait for an expected colour.
const patience = 2 * time.Minute

// phones is the size of the sample of people whose codes are polled. Requesting everybody's
// code would take longer than the delay being measured.
const phones = 50

// look requests the codes of a sample of people concurrently, and returns how many lack the wanted colour.
func (d door) look(people []string, want func(i int) string) (wrong int) {
	var wg sync.WaitGroup
	var n atomic.Int32
	for i := 0; i < len(people); i += 1 + len(people)/phones {
		wg.Go(func() {
			if colour, err := d.phone(people[i]); err != nil || colour != want(i) {
				n.Add(1)
			}
		})
	}
	wg.Wait()
	return int(n.Load())
}

// agree waits until a display shows everybody the wanted colour. It returns the time at which
// the sample first had that colour, provided that the next check of everybody confirmed it.
func (d door) agree(people []string, want func(i int) string) (at time.Time, err error) {
	for end := time.Now().Add(patience); time.Now().Before(end); <-time.After(20 * time.Millisecond) {
		wrong := d.look(people, want)
		if wrong > 0 {
			at = time.Time{}
			continue
		}
		if at.IsZero() {
			at = time.Now()
		}
		var got []shown
		if got, err = d.codes(people); err != nil {
			continue
		}
		for i := range got {
			if got[i].Colour != want(i) {
				wrong++
			}
		}
		if wrong == 0 {
			return at, nil
		}
		at = time.Time{}
	}
	return at, errors.Join(err, fmt.Errorf("%s does not show %d people the colours that they are to have", d.base, len(people)))
}

// all waits until every display of both carriers shows the wanted colours, and returns the longest delay after since.
func (b *bench) all(since time.Time, people []string, want func(i int) string) (time.Duration, error) {
	took, faults := make([]time.Duration, len(b.doors)), make([]error, len(b.doors))
	var wg sync.WaitGroup
	for i, d := range b.doors {
		wg.Go(func() {
			var at time.Time
			at, faults[i] = d.agree(people, want)
			took[i] = at.Sub(since)
		})
	}
	wg.Wait()
	return slices.Max(took), errors.Join(faults...)
}

func always(colour string) func(int) string { return func(int) string { return colour } }
