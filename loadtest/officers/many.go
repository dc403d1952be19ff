package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"
)

// open begins a list.
func (b *bench) open(reference string) (string, error) {
	var out struct{ Rows []struct{ ID string } }
	req := object{"source": "529801", "reference": reference, "reason": "close_contact", "title": "train " + reference, "operator": "wang"}
	if err := b.doors[0].ask("/v1/lists", req, &out); err != nil {
		return "", err
	}
	var all struct {
		Lists []struct{ List, Reference string }
	}
	for end := time.Now().Add(patience); time.Now().Before(end); <-time.After(20 * time.Millisecond) {
		if err := b.doors[0].ask("/v1/lists?source=529801", nil, &all); err != nil {
			return "", err
		}
		for _, l := range all.Lists {
			if l.Reference == reference {
				return l.List, nil
			}
		}
	}
	return "", fmt.Errorf("the list %s does not show", reference)
}

// restrict puts people on a list at rate rows a second (0: unlimited), and approves the list.
func (b *bench) restrict(reference string, first, n, rate int, more object) error {
	list, err := b.open(reference)
	if err != nil {
		return err
	}
	began := time.Now()
	for at := 0; at < n; at += batch {
		rows := make([]object, min(batch, n-at))
		for i := range rows {
			rows[i] = object{"list": list, "division": "529801", "document": object{"kind": "resident", "number": number(b.people, first+at+i)}}
			for k, v := range more {
				rows[i][k] = v
			}
		}
		if rate > 0 {
			<-time.After(time.Until(began.Add(time.Duration(at) * time.Second / time.Duration(rate))))
		}
		if err := b.doors[at/batch%len(b.doors)].send("/v1/lists/rows/batch", rows); err != nil {
			return err
		}
	}
	return b.doors[0].approve(list, n)
}

// approve approves a list. It retries until the rows that were sent to the other carrier have been replicated here.
func (d door) approve(list string, rows int) (err error) {
	for end := time.Now().Add(patience); time.Now().Before(end); <-time.After(100 * time.Millisecond) {
		if err = d.ask(approval(list), object{"approver": "li", "rows": rows}, nil); err == nil {
			return nil
		}
	}
	return err
}

// test uploads a single swab and its result for each person. sent is when the results were sent.
func (b *bench) test(to door, first, n int, outcome string) (sent time.Time, err error) {
	now := time.Now().UTC().Format(time.RFC3339Nano)
	swabs, results := make([]object, n), make([]object, n)
	for i := range n {
		tube := fmt.Sprintf("F%09d", first+i)
		swabs[i] = object{"tube": tube, "pool": 1, "site": "gy-001", "sampled_at": now, "document": object{"kind": "resident", "number": number(b.people, first+i)}}
		results[i] = object{"tube": tube, "lab": "lab-1", "outcome": outcome, "tested_at": now, "reported_at": now}
	}
	if err := to.send("/v1/registrations/batch", swabs); err != nil {
		return sent, err
	}
	sent = time.Now()
	return sent, to.send("/v1/results/batch", results)
}

// freeing restricts people until a negative test, and sends the tests.
func (b *bench) freeing() error {
	first := b.next(b.freed)
	if err := b.restrict("F1", first, b.freed, 0, object{"ends_with": object{"negatives": 1}}); err != nil {
		return err
	}
	people := b.ids(first, b.freed)
	if _, err := b.all(time.Now(), people[len(people)-min(batch, len(people)):], always("red")); err != nil {
		return err
	}
	const part = 500
	var wg sync.WaitGroup
	var mu sync.Mutex
	var slowest time.Duration
	var faults []error
	began := time.Now()
	for at := 0; at < b.freed; at += part {
		n := min(part, b.freed-at)
		<-time.After(time.Until(began.Add(time.Duration(at) * time.Second / time.Duration(b.rate))))
		sent, err := b.test(b.tests[at/part%len(b.tests)], first+at, n, "negative")
		if err != nil {
			return err
		}
		for _, d := range []door{b.doors[at/part%3], b.doors[len(b.doors)-1-at/part%3]} { // one of each carrier
			wg.Go(func() {
				free, err := d.agree(people[at:at+n], always("green"))
				mu.Lock()
				slowest = max(slowest, free.Sub(sent))
				faults = append(faults, err)
				mu.Unlock()
			})
		}
	}
	sending := time.Since(began)
	wg.Wait()
	b.say("freed", slowest <= 10*time.Second, "%d people at %.0f results/s: the last is free %s after the result", b.freed, float64(b.freed)/sending.Seconds(), seconds(slowest))
	return errors.Join(faults...)
}

// preload tests everybody once.
func (b *bench) preload() error {
	if _, err := os.Stat(filepath.Join(b.data, "everybody")); err == nil {
		return nil
	}
	_, err := b.load("everybody", "preload", "--batch", "500", "--positive", "0", "--read-back", "1000")
	return err
}

// load runs `qianma load run` and returns the p99 of its responses in milliseconds.
func (b *bench) load(name string, args ...string) (float64, error) {
	dir := filepath.Join(b.data, name)
	_ = os.RemoveAll(dir)
	_, failed := b.command(append([]string{"load", "run", "--people", strconv.Itoa(b.options.people), "--shared", "--quiet", "--out", dir}, args...)...)
	raw, err := os.ReadFile(filepath.Join(dir, "result.json"))
	if err != nil {
		return 0, errors.Join(failed, err)
	}
	var result struct {
		Response struct{ P99 float64 } `json:"response_ms"`
		Failed   int
	}
	if err := json.Unmarshal(raw, &result); err != nil {
		return 0, err
	}
	if result.Failed > 0 {
		err = fmt.Errorf("%d requests of %s failed", result.Failed, name)
	}
	return result.Response.P99, err
}

// phones shows codes for a while.
func (b *bench) phones(length time.Duration) (p99 float64, err error) {
	return b.load("phones", "display", "--rate", strconv.Itoa(b.displays), "--duration", length.String())
}

// rounds is how often phones are measured, alternately alone and under other load, because one run's p99 is noisy.
const rounds = 3

// beside returns the p99 of phones alone and while work runs. Each is the median over the rounds.
func (b *bench) beside(length time.Duration, work func(round int) error) (alone, with float64, err error) {
	if _, err := b.phones(20 * time.Second); err != nil { // warm up, so that the measured people have requested a code before
		return 0, 0, err
	}
	var a, w []float64
	for round := range rounds {
		p99, err := b.phones(length)
		if err != nil {
			return 0, 0, err
		}
		a = append(a, p99)
		done := make(chan error, 1)
		go func() { done <- work(round) }()
		p99, err = b.phones(length)
		if err = errors.Join(err, <-done); err != nil {
			return 0, 0, err
		}
		w = append(w, p99)
	}
	slices.Sort(a)
	slices.Sort(w)
	return a[rounds/2], w[rounds/2], nil
}

// evening measures uploading lists while phones request codes.
func (b *bench) evening() error {
	if err := b.preload(); err != nil {
		return err
	}
	each := b.rows / rounds
	length := time.Duration(each) * time.Second / time.Duration(b.rate)
	var slowest time.Duration
	alone, with, err := b.beside(length, func(round int) error {
		began := time.Now()
		err := b.restrict(fmt.Sprintf("E%d", round), b.next(each), each, b.rate, nil)
		slowest = max(slowest, time.Since(began))
		return err
	})
	if err != nil {
		return err
	}
	b.say("evening", with <= 1.2*alone, "%d rows at %.0f/s; p99 of %d codes/s %.1f ms, without %.1f ms", each*rounds, float64(each)/slowest.Seconds(), b.displays, with, alone)
	return nil
}
