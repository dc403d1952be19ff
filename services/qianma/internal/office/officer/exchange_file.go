package officer

import (
	"bufio"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"qianma/cluster/problem"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

type exportDay struct {
	options
	Peer string `arg:"" help:"Its code, such as 120000."`
	Out  string `required:"" type:"path" help:"The file to write. Only that peer can read it." placeholder:"FILE"`
}

func (c *exportDay) Run(ctx context.Context, out *term.Output, client *Client) error {
	f, err := os.CreateTemp(filepath.Dir(c.Out), ".exchange-*")
	if err != nil {
		return err
	}
	defer os.Remove(f.Name())
	day, rows, err := client.exportDay(ctx, c.Peer, f)
	if err := cmp.Or(err, f.Sync(), f.Close()); err != nil {
		return err
	}
	if err := os.Rename(f.Name(), c.Out); err != nil {
		return err
	}
	out.Printf("wrote %s: %d rows of %s for %s\n", c.Out, rows, day, c.Peer)
	return nil
}

// exportDay writes a peer's file page by page, as lines of base64. The final request carries the digest of all
// lines so far, and its response ends the file.
func (c *Client) exportDay(ctx context.Context, peer string, to io.Writer) (day string, rows int, err error) {
	sum := sha256.New()
	body := displayapi.ExportDayRequest{Peer: peer}
	for {
		got, err := displayapi.ExportDay(body).Try(ctx, c.api)
		for _, line := range got.Lines {
			sum.Write(line)
			_, writeErr := fmt.Fprintln(to, base64.StdEncoding.EncodeToString(line))
			err = cmp.Or(err, writeErr)
		}
		rows += got.Rows
		switch {
		case err != nil || body.Digest != "":
			return got.Day, rows, err
		case got.Next != "":
			body.After = got.Next
		default:
			body.Digest = hex.EncodeToString(sum.Sum(nil))
		}
	}
}

type importDay struct {
	options
	File string `arg:"" type:"existingfile" help:"A peer's file of a day."`
}

var errNoDayFile = problem.New(problem.Malformed, "this is not the whole of one peer's file of a day; nothing was taken", "have it copied or exported again")

var fileRemarks = map[string]string{
	"duplicate": "this file was imported before",
	"second":    "another file of that day was imported before; the newer statements count",
	"late":      "a later file was imported before; its statements stand",
}

// Run validates the whole file before it imports any line.
func (c *importDay) Run(ctx context.Context, out *term.Output, client *Client) error {
	if _, err := client.importDay(ctx, c.File, true); err != nil {
		return err
	}
	got, err := client.importDay(ctx, c.File, false)
	if err != nil {
		return problem.Wrap(err, problem.Unknown, "the file is good, but its import was interrupted", "import it again: nothing is taken twice")
	}
	out.Printf("imported the file of %s from %s\n", got.Day, got.Peer)
	refused := 0
	for _, result := range slices.Sorted(maps.Keys(got.Results)) {
		out.Printf("  %s: %d\n", result, got.Results[result])
		if result != "taken" && result != "ended" && result != "no_outbreak" {
			refused += got.Results[result]
		}
	}
	if remark := fileRemarks[got.File]; remark != "" {
		out.Println(remark)
	}
	if len(got.MissingDays) > 0 {
		out.Println("no file has come of", strings.Join(got.MissingDays, ", ")+"; a later one holds all that is still followed")
	}
	if refused > 0 {
		return problem.New(problem.Invalid, fmt.Sprintf("%d rows were not taken; all others were", refused), "see the results in docs/reference/exchange-protocol.md; the file can be imported again")
	}
	return nil
}

// importDay sends each line of a file. The last request carries the digest of the earlier lines. It returns
// the last response, with the results of all lines.
func (c *Client) importDay(ctx context.Context, path string, check bool) (last displayapi.ImportDayResponse, err error) {
	f, err := os.Open(path)
	if err != nil {
		return last, err
	}
	defer f.Close()
	const maxLine = 700 << 10 // an envelope of 512 KiB
	lines, sum, results := bufio.NewScanner(f), sha256.New(), map[string]int{}
	lines.Buffer(nil, maxLine)
	for more := lines.Scan(); more; {
		line, err := base64.StdEncoding.Strict().DecodeString(lines.Text())
		more = lines.Scan()
		if err != nil || errors.Is(lines.Err(), bufio.ErrTooLong) {
			return last, errNoDayFile
		}
		body := displayapi.ImportDayRequest{Line: line, Check: check}
		if !more {
			body.Digest = hex.EncodeToString(sum.Sum(nil))
		}
		sum.Write(line)
		got, err := displayapi.ImportDay(body).Try(ctx, c.api)
		peerChanged := last.Peer != "" && last.Peer != got.Peer
		if err != nil || peerChanged {
			return last, cmp.Or[error](lines.Err(), err, errNoDayFile)
		}
		for result, n := range got.Results {
			results[result] += n
		}
		last = got
	}
	last.Results = results
	if last.Peer == "" {
		return last, errNoDayFile
	}
	return last, nil
}
