// Package baseline measures a machine's speed, so that results can be compared between machines.
//
// The unit is a plain net/http server with an answer of the size of a code, asked as fast as it answers.
package baseline

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"time"

	"qianma/loadtest/client"
)

// The size of an answer, and how many requests are in flight.
const (
	Bytes       = 800
	Connections = 64
)

// A machine whose baseline server answers ForGoal requests a second carries both carriers at Goal tests a second.
const (
	Goal    = 10_000
	ForGoal = 45_000
)

// PeakRate is the tests a second that a machine is asked for. A slow machine gets less than its proportion,
// because part of a province's cost does not shrink with the rate.
func PeakRate(speed float64) float64 {
	if speed >= ForGoal {
		return Goal
	}
	return 100 * math.Floor(speed/6/100)
}

// Serve prints its address and serves until its standard input is closed.
func Serve() {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return
	}
	body := bytes.Repeat([]byte("x"), Bytes)
	go http.Serve(l, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(body) }))
	fmt.Printf("http://%s\n", l.Addr())
	_, _ = io.Copy(io.Discard, os.Stdin)
}

// Measure returns the plain server's answers a second. With args, this program must call Serve.
func Measure(ctx context.Context, args []string, length time.Duration) (float64, error) {
	return WithServer(ctx, args, func(url string, _ int) (float64, error) { return Saturate(ctx, url, length) })
}

// WithServer starts this program as a server for as long as measure takes.
func WithServer(ctx context.Context, args []string, measure func(url string, pid int) (float64, error)) (float64, error) {
	self, err := os.Executable()
	if err != nil {
		return 0, err
	}
	cmd := exec.CommandContext(ctx, self, args...)
	cmd.Stderr = os.Stderr
	stdin, errIn := cmd.StdinPipe()
	stdout, errOut := cmd.StdoutPipe()
	if err := errors.Join(errIn, errOut); err != nil {
		return 0, err
	}
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	defer cmd.Wait()
	defer stdin.Close()
	url, err := bufio.NewReader(stdout).ReadString('\n')
	if err != nil {
		return 0, fmt.Errorf("it did not start: %w", err)
	}
	return measure(strings.TrimSpace(url), cmd.Process.Pid)
}

// Saturate keeps a request in flight on every connection, and returns the answers a second.
func Saturate(ctx context.Context, url string, length time.Duration) (float64, error) {
	loop, err := client.Open(client.Config{PerNode: Connections})
	if err != nil {
		return 0, err
	}
	defer loop.Close()
	server, err := loop.Group([]string{url})
	if err != nil {
		return 0, err
	}
	for range Connections {
		loop.Start(server, &client.Call{Path: []byte("/")})
	}
	var answers float64
	var failure error
	next := func(c *client.Call) {
		if c.Err != nil || c.Status != http.StatusOK {
			failure = errors.Join(fmt.Errorf("a request ended with status %d", c.Status), c.Err)
			return
		}
		answers++
		loop.Start(server, c)
	}
	for failure == nil && ctx.Err() == nil && (answers == 0 || loop.Now() < length) {
		if err := loop.Poll(10*time.Millisecond, next); err != nil {
			return 0, err
		}
	}
	return answers / loop.Now().Seconds(), errors.Join(failure, ctx.Err())
}
