package exchanger

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/intake"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/service/core"
)

var (
	errClock = problem.New("clock_differs", "the message is dated over ten minutes from the receiver's clock; nothing was taken", "set the clocks, and send a new message")
	errType  = problem.New("wrong_type", "a message of this type is not taken here; nothing was taken", "send notices to the hub alone, and files through qianma exchange import")
	errQuota = problem.New(problem.RateExceeded, "the sender has used up its questions for today; nothing was taken", "ask again after midnight in China, or have the receiver raise the quota")
)

// replicationWait bounds how long a receipt waits for the other carrier.
const replicationWait = time.Second

// inbound is the state of handling one authenticated message.
type inbound struct {
	*Service
	message *protocol.Message
	trusted peers.List
	peer    *peers.Peer
	self    protocol.Self
	visit   access.Visit // with the peer as its caller
	now     int64
	tx      *core.Tx
	left    int                   // how many more questions the peer may ask today
	asked   []*displaypb.Followed // the questions accepted from earlier rows of this message
}

// open decrypts an envelope, and verifies its signature and time.
func (s *Service) open(v *access.Visit, envelope []byte) (*inbound, error) {
	in := &inbound{Service: s, visit: *v, now: s.Now()}
	var keyErr error
	err := s.ReadLocal(peers.Shard, func(r machine.Reader) {
		in.trusted = s.book.In(r)
		in.self, keyErr = s.book.Self(r)
	})
	if err != nil {
		return nil, core.Unread(err)
	}
	if len(in.trusted) == 0 {
		return nil, protocol.ErrKey
	}
	if keyErr != nil {
		return nil, keyErr
	}
	var cards []*protocol.Card
	for _, p := range in.trusted {
		cards = append(cards, &p.Card)
	}
	m, err := in.self.Open(envelope, cards...)
	if err == nil && isMisdated(m, in.now) {
		err = errClock
	}
	if err != nil {
		s.metrics.refused.WithLabelValues(string(problem.From(err).Code)).Inc()
		return nil, err
	}
	in.message, in.peer, in.visit.Caller = m, in.trusted.Find(m.From), &access.Caller{Principal: "peer:" + m.From}
	return in, nil
}

// isMisdated reports whether a message's time is too far from now. A message from a daily file may be old.
func isMisdated(m *protocol.Message, now int64) bool {
	if m.SentAt > now+protocol.Skew {
		return true
	}
	return m.Day == "" && m.SentAt < now-protocol.Skew
}

// receive is POST /v1/exchange/messages.
func (s *Service) receive(w http.ResponseWriter, r *http.Request) error {
	envelope, err := web.Body(r)
	if err != nil {
		return err
	}
	in, err := s.open(web.Visit(r), envelope)
	if err != nil {
		return err
	}
	receipt := protocol.Message{Type: protocol.Receipt, ID: in.message.ID, SentAt: in.now}
	var commits []machine.Receipt
	switch {
	case in.message.Day != "":
		err = errType
	case in.message.Type == protocol.Hello:
		err = in.handleHello(r.Context())
	default:
		receipt.Results, commits, err = in.commitRows(r.Context())
	}
	if err != nil {
		return err
	}
	allOverQuota := slices.Equal(slices.Compact(slices.Clone(receipt.Results)), []protocol.Result{protocol.OverQuota})
	if allOverQuota {
		return errQuota.After(time.Minute)
	}
	receipt.Durable = s.awaitReplication(r.Context(), commits)
	if envelope, err = in.self.Seal(receipt, &in.peer.Card); err != nil {
		return err
	}
	w.Header().Set("Content-Type", protocol.MediaType)
	_, err = w.Write(envelope)
	return err
}

// awaitReplication waits up to replicationWait for the commits to reach the other carrier, and reports whether they did.
func (s *Service) awaitReplication(ctx context.Context, commits []machine.Receipt) bool {
	ctx, cancel := context.WithTimeout(ctx, replicationWait)
	defer cancel()
	behind := func(r machine.Receipt) bool {
		return s.Proposer.Await(ctx, r, machine.Replicated, time.Time{}) < machine.Replicated
	}
	if s.Alone() {
		return true
	}
	return s.Linked() && !slices.ContainsFunc(commits, behind)
}

// handleHello handles a hello or a manifest. It records that the peer is alive, and stores any renewed keys.
func (in *inbound) handleHello(ctx context.Context) error {
	m, p := in.message, in.peer
	if protocol.CheckRenewal(m.TokenKeys, m.Authorities) != nil {
		return protocol.ErrMalformed
	}
	var rows []intake.Row
	if m.Day != "" || m.SentAt >= p.Reached+time.Minute.Milliseconds() {
		rows = append(rows, in.RowIn(peers.Shard, &displaypb.PeerReached{Province: p.Province, At: m.SentAt, Day: m.Day}).Row)
	}
	renewed := &displaypb.PeerRenewed{Province: p.Province, TrustedAt: p.TrustedAt, At: m.SentAt, TokenKeys: m.TokenKeys, Authorities: cmp.Or(m.Authorities, p.Authorities)}
	if len(m.TokenKeys) == 0 {
		renewed.TokenKeys = p.TokenKeys
	}
	changed := !bytes.Equal(renewed.TokenKeys, p.TokenKeys) || renewed.Authorities != p.Authorities
	if changed && m.SentAt >= max(p.TrustedAt, p.Reached) {
		rows = append(rows, in.RowIn(peers.Shard, renewed).Row)
	}
	_, _, err := in.commit(ctx, rows)
	return err
}

func (s *Service) commit(ctx context.Context, rows []intake.Row) ([]machine.Receipt, []web.Outcome, error) {
	if len(rows) == 0 {
		return nil, nil, nil
	}
	return s.Intake.Many(ctx, web.Options{}, rows)
}

// rowReader converts a row to a fact. If the fact is nil, the result says why.
type rowReader func(json.RawMessage) (displaypb.Body, protocol.Result)

// newRowReader returns a rowReader that decodes a row as T, and passes it to read.
func newRowReader[T any](read func(*T) (displaypb.Body, protocol.Result)) rowReader {
	return func(raw json.RawMessage) (displaypb.Body, protocol.Result) {
		var row T
		if json.Unmarshal(raw, &row) != nil {
			return nil, protocol.Invalid
		}
		return read(&row)
	}
}

// reader returns the reader for the message's rows, or nil if a province does not accept the message's type.
func (in *inbound) reader() rowReader {
	switch in.message.Type {
	case protocol.Questions:
		return newRowReader(in.question)
	case protocol.Ends:
		return newRowReader(in.end)
	case protocol.Statements:
		return newRowReader(in.statement)
	}
	return nil
}

// commitRows commits the rows of a message, each whole or not at all.
func (in *inbound) commitRows(ctx context.Context) ([]protocol.Result, []machine.Receipt, error) {
	read := in.reader()
	if read == nil {
		return nil, nil, errType
	}
	in.tx = in.Begin(ctx)
	if in.message.Type == protocol.Questions {
		q := in.quotaOf(in.peer)
		q.Lock()
		defer q.Unlock()
		in.left = in.peer.Quota - q.used(in.Service, in.tx, in.peer, in.now)
	}
	results, rows, resultIndexes := in.readRows(read)
	if err := in.tx.Close(); err != nil {
		return nil, nil, err
	}
	if in.message.Type == protocol.Questions {
		in.visit.Flush() // a question must be in the audit log before any statement answers it
	}
	commits, outcomes, err := in.commit(ctx, rows)
	if err != nil {
		return nil, nil, err
	}
	for i, out := range outcomes {
		if out.Code == retention.CodeErased || out.Code == retention.CodeExpired {
			results[resultIndexes[i]] = protocol.Ended
		} else if out.Status == machine.Rejected {
			results[resultIndexes[i]] = protocol.Later
		}
	}
	for _, r := range results {
		in.metrics.received.WithLabelValues(in.peer.Province, string(in.message.Type), string(r)).Inc()
	}
	return results, commits, nil
}

// readRows validates the message's rows. It returns a result for each, and the rows to commit.
// The result of rows[i] is results[resultIndexes[i]].
func (in *inbound) readRows(read rowReader) (results []protocol.Result, rows []intake.Row, resultIndexes []int) {
	results = make([]protocol.Result, len(in.message.Rows))
	for i, raw := range in.message.Rows {
		var f displaypb.Body
		f, results[i] = read(raw)
		if f == nil {
			continue
		}
		row := in.RowOf(f).Row
		if displaypb.PersonOf(f) == (displaypb.Person{}) {
			row.Shard = peers.Shard
		}
		rows = append(rows, row)
		resultIndexes = append(resultIndexes, i)
	}
	return results, rows, resultIndexes
}
