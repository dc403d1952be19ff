package exchanger

import (
	"cmp"
	"context"
	"crypto/rand"
	"net/http"
	"slices"

	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/internal/domain/identity"
)

// A daily file is too large for one request, so `qianma exchange` transfers it in parts. Each line is a signed
// envelope. The last line is the manifest, which has the digest of all earlier lines.

var (
	errFile    = problem.New("file_incomplete", "the file's lines are not those that its last one signs; nothing was taken", "have it copied or exported again")
	errFileOld = problem.New("file_expired", "the file is over 14 days old; nothing was taken", "import a newer one: each holds everything")
)

type exportInput struct {
	Peer   string          `json:"peer"`
	After  identity.Person `json:"after"`
	Digest string          `json:"digest"` // the digest of all exported lines; if set, the response is the manifest
}

type exportAnswer struct {
	Day   string          `json:"day"`
	Lines [][]byte        `json:"lines"`
	Rows  int             `json:"rows"`
	Next  identity.Person `json:"next,omitzero"`
}

// export is POST /v1/exchange/exports.
func (s *Service) export(req *office.Request, in *exportInput) error {
	peersShard, err := req.ViewOf(identity.Person{})
	if err != nil {
		return err
	}
	trusted := s.book.In(peersShard)
	peer := trusted.Find(in.Peer)
	if peer == nil {
		return peers.ErrUnknown
	}
	out := exportAnswer{Day: protocol.DayOf(req.At), Lines: [][]byte{}}
	var messages []protocol.Message
	if in.Digest == "" {
		messages, out.Next, err = s.page(req.Context, trusted, peer, in.After)
	} else {
		var own protocol.Card
		own, err = s.Own()
		messages = []protocol.Message{{Type: protocol.Manifest, Digest: in.Digest, TokenKeys: own.TokenKeys, Authorities: own.Authorities}}
		req.Visit.Wrote("exported the file of " + out.Day + " for " + peer.Province)
	}
	self, keyErr := s.book.Self(peersShard)
	if err = cmp.Or(err, keyErr, req.Err()); err != nil {
		return err
	}
	for _, m := range messages {
		m.ID, m.SentAt, m.Day = rand.Text(), req.At, out.Day
		line, err := self.Seal(m, &peer.Card)
		if err != nil {
			return err
		}
		out.Lines = append(out.Lines, line)
		out.Rows += len(m.Rows)
	}
	return web.WriteJSON(req.Writer, http.StatusOK, out)
}

// page returns the messages for a peer about the next batch of travellers. next is the cursor for the following
// batch, or zero after the last batch.
func (s *Service) page(ctx context.Context, trusted peers.List, peer *peers.Peer, after identity.Person) (messages []protocol.Message, next identity.Person, err error) {
	people, err := s.travellersAfter(ctx, displaypb.Person(after))
	if err != nil {
		return nil, next, err
	}
	if len(people) == batchPeople {
		next = identity.Person(people[batchPeople-1])
	}
	rows, err := s.statementRows(ctx, peer, people)
	if err != nil {
		return nil, next, err
	}
	tx := s.Begin(ctx)
	for _, p := range people {
		rows = append(rows, slices.DeleteFunc(s.questionRows(tx, trusted, p), func(r row) bool { return r.peer != peer.Province })...)
	}
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.kind, b.kind) })
	for len(rows) > 0 {
		m := pack(rows)
		messages = append(messages, m)
		rows = rows[len(m.Rows):]
	}
	return messages, next, tx.Close()
}

// statementRows returns the statements for a peer about the given people. It tries each middle store in turn.
func (s *Service) statementRows(ctx context.Context, peer *peers.Peer, people []displaypb.Person) ([]row, error) {
	store := s.Source.Watch()
	all, err := s.gather(ctx, store, peers.List{peer}, people)
	for tries := 1; err != nil && tries < store.Stores(); tries++ {
		all, err = s.gather(ctx, store, peers.List{peer}, people)
	}
	if err != nil {
		return nil, err
	}
	if slices.ContainsFunc(all, func(f *followed) bool { return f.unknown }) {
		return nil, errUnknown
	}
	var rows []row
	for _, f := range all {
		for _, follower := range f.follows { // never marked as a repeat: the peer must store it, to override an older file that arrives later
			rows = append(rows, s.statement(f, follower, s.content(f, follower), false))
		}
	}
	return rows, nil
}

type importInput struct {
	Line   []byte `json:"line"`
	Digest string `json:"digest"` // sent with the manifest: the digest of all earlier lines
	Check  bool   `json:"check"`
}

type importAnswer struct {
	Peer    string                  `json:"peer"`
	Day     string                  `json:"day"`
	File    string                  `json:"file,omitempty"` // new, duplicate, second, late
	Missing []string                `json:"missing_days,omitempty"`
	Results map[protocol.Result]int `json:"results"`
}

// importLine is POST /v1/exchange/imports.
func (s *Service) importLine(req *office.Request, input *importInput) error {
	in, err := s.open(req.Visit, input.Line)
	if err != nil {
		return err
	}
	m := in.message
	out := importAnswer{Peer: m.From, Day: m.Day, Results: map[protocol.Result]int{}}
	switch {
	case m.Day != protocol.DayOf(m.SentAt) || protocol.CheckRenewal(m.TokenKeys, m.Authorities) != nil:
		err = protocol.ErrMalformed
	case m.SentAt < in.now-travel.Kept:
		err = errFileOld
	case (m.Type == protocol.Manifest) != (input.Digest != "") || m.Digest != input.Digest:
		err = errFile
	case m.Type == protocol.Manifest:
		err = in.finish(req, &out, input.Check)
	case in.reader() == nil:
		err = errType
	case !input.Check:
		var results []protocol.Result
		results, _, err = in.commitRows(req.Context)
		for _, r := range results {
			out.Results[r]++
		}
	}
	if err != nil {
		return err
	}
	return web.WriteJSON(req.Writer, http.StatusOK, out)
}

// finish handles a file's manifest. It classifies the file against the peer's earlier files in out.File, and
// lists the missing days. Unless checkOnly is set, it records that the file was imported.
func (in *inbound) finish(req *office.Request, out *importAnswer, checkOnly bool) error {
	peersShard, err := req.ViewOf(identity.Person{})
	if err != nil {
		return err
	}
	files, imported := peers.Files(peersShard, out.Peer), displaypb.PeerReached{Province: out.Peer, At: in.message.SentAt, Day: out.Day}
	switch {
	case slices.Contains(files, imported):
		out.File = "duplicate"
	case slices.ContainsFunc(files, func(f displaypb.PeerReached) bool { return f.Day == imported.Day }):
		out.File = "second"
	case len(files) > 0 && files[len(files)-1].At > imported.At:
		out.File = "late"
	default:
		out.File = "new"
	}
	_, out.Missing = importedDays(append(files, imported), in.now)
	if checkOnly {
		return nil
	}
	req.Visit.Wrote("imported the file of " + out.Day + " from " + out.Peer)
	return in.handleHello(req.Context)
}
