package officer

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strings"

	"qianma/cluster/atomicfile"
	"qianma/internal/api/displayapi"
	"qianma/services/qianma/internal/cli/term"
)

// Exchange is `qianma exchange`.
type Exchange struct {
	Card     makeCard     `cmd:"" help:"Write this province's card, which its peers trust. The first makes its key."`
	Trust    trustPeer    `cmd:"" help:"Trust a province or the hub by its card. It takes two operators."`
	Distrust distrustPeer `cmd:"" help:"End that. What the peer has stated counts no more."`
	Status   showPeers    `cmd:"" help:"Show each peer, when it was last heard, its questions and its files."`
	Export   exportDay    `cmd:"" help:"Write today's file for a peer."`
	Import   importDay    `cmd:"" help:"Take in a peer's file."`
	Arrive   arrive       `cmd:"" help:"Declare a traveller's arrival, so that the provinces they name are asked."`
	Show     showArrivals `cmd:"" help:"Show a traveller's arrivals, and what was heard."`
	End      endArrival   `cmd:"" help:"Stop asking for an arrival."`
	SetAside setAside     `cmd:"" help:"Have another province's measure or test not count here. It takes two people."`
}

type makeCard struct {
	options
	Name      string   `required:"" help:"The province's name, as travellers are shown it."`
	English   string   `help:"Its name in English. Default: --name." placeholder:"NAME"`
	Telephone string   `required:"" help:"Whom travellers call about a measure whose office has no telephone in the rules."`
	URL       []string `help:"Where peers reach a display. Repeatable. Default: all displays." xor:"urls" sep:"none"`
	FilesOnly bool     `help:"Name no address: peers send files." xor:"urls"`
	Keys      string   `help:"rotate adds a second key; retire drops the first, once all peers trust the card with both." enum:",rotate,retire" default:""`
	Out       string   `required:"" type:"path" help:"The file to write." placeholder:"FILE"`
}

func (c *makeCard) Run(ctx context.Context, out *term.Output, client *Client) error {
	body := displayapi.MakeCardRequest{Name: displayapi.Text{Zh: c.Name, En: cmp.Or(c.English, c.Name)}, Telephone: c.Telephone, Keys: c.Keys}
	if c.FilesOnly || len(c.URL) > 0 {
		body.Urls = append([]string{}, c.URL...)
	}
	a, err := client.api.Try(ctx, displayapi.MakeCard(body).Request())
	if err != nil {
		return err
	}
	if err := atomicfile.Replace(c.Out, a.Body, 0o644); err != nil {
		return err
	}
	out.Printf("wrote %s\nfingerprint %x\ngive the file to each peer, and tell them the fingerprint by another way\n", c.Out, sha256.Sum256(a.Body))
	return nil
}

// operators are the flags of a decision that needs two operators.
type operators struct {
	options
	Operator string `help:"Who does it; taken from the access token where access is enforced." placeholder:"NAME"`
	Approver string `help:"A second operator; where access is enforced, they approve it themselves." placeholder:"NAME"`
}

type trustPeer struct {
	operators
	File  string `arg:"" type:"existingfile" help:"The peer's card."`
	Hub   bool   `help:"It is the national hub: it is sent all national measures, and asked about provinces that are no peers."`
	Quota *int   `help:"How many questions it may ask in a day. Without it a trusted peer keeps its quota, and a new one has 20000."`
}

func (c *trustPeer) Run(ctx context.Context, out *term.Output) error {
	f, err := os.Open(c.File)
	if err != nil {
		return err
	}
	defer f.Close()
	card, err := io.ReadAll(io.LimitReader(f, 64<<10)) // twice the server's limit
	if err != nil {
		return err
	}
	out.Printf("fingerprint %x\n", sha256.Sum256(card))
	body := displayapi.TrustPeerRequest{Card: string(card), Hub: c.Hub, Quota: c.Quota, Operator: c.Operator, Approver: c.Approver}
	return c.write(ctx, out, displayapi.TrustPeer(body), "the peer is trusted; it has to trust this province's card too")
}

type distrustPeer struct {
	operators
	Peer   string `arg:"" help:"Its code, such as 120000."`
	Reason string `required:"" help:"Why." placeholder:"TEXT"`
}

func (c *distrustPeer) Run(ctx context.Context, out *term.Output) error {
	body := displayapi.DistrustPeerRequest{Province: c.Peer, Reason: c.Reason, Operator: c.Operator, Approver: c.Approver}
	return c.write(ctx, out, displayapi.DistrustPeer(body), "the peer is trusted no more")
}

type showPeers struct {
	options
	JSON bool `help:"Print the province's answer."`
}

func (c *showPeers) Run(ctx context.Context, out *term.Output, client *Client) error {
	if c.JSON {
		return printResponse(ctx, out, client, displayapi.ShowExchange())
	}
	got, err := displayapi.ShowExchange().Try(ctx, client.api)
	if err != nil {
		return err
	}
	if len(got.Peers) == 0 {
		out.Println("no peer is trusted: nothing is exchanged")
	}
	for _, p := range got.Peers {
		out.Printf("%s %s%s%s\n", p.Province, p.Name.Zh, textIf(p.Hub, ", the hub"), textIf(p.Silent, out.Paint(term.Warn, ", SILENT")))
		for _, line := range [][2]string{
			{"last heard", timeOrDash(p.Reached)}, {"questions", fmt.Sprintf("%d of %d today", p.AskedToday, p.Quota)}, {"fingerprint", p.Fingerprint},
			{"addresses", strings.Join(p.Urls, " ")}, {"files", strings.Join(p.Days, " ")}, {"no file of", strings.Join(p.MissingDays, " ")},
		} {
			if line[1] != "" {
				out.Printf("  %-12s %s\n", line[0], line[1])
			}
		}
	}
	return nil
}

func textIf(condition bool, text string) string {
	if condition {
		return text
	}
	return ""
}

// printResponse prints a response as the server sent it, including fields that this release does not know.
func printResponse[T any](ctx context.Context, out *term.Output, display *Client, op displayapi.Operation[T]) error {
	var raw json.RawMessage
	if err := op.TryInto(ctx, display.api, &raw); err != nil {
		return err
	}
	return out.JSON(raw)
}
