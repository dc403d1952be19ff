package serve

import (
	"context"
	"encoding/json"
	jsonv2 "encoding/json/v2"
	"errors"
	"time"

	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/middle-store/middlestorepb"
	"qianma/middle-store/store"
	"qianma/nucleic/nucleicpb"
)

// Positives handles MethodPositives.
func (s *Server) Positives(_ context.Context, raw []byte) ([]byte, error) {
	return s.positives(raw, (*store.Store).FollowPositives)
}

// assayPositives handles MethodAssayPositives.
func (s *Server) assayPositives(_ context.Context, raw []byte) ([]byte, error) {
	return s.positives(raw, store.ListAssayPositives)
}

func (s *Server) positives(raw []byte, read func(*store.Store, middlestorepb.PositivesRequest) (middlestorepb.PositivesResponse, error)) ([]byte, error) {
	var req middlestorepb.PositivesRequest
	if req.Decode(raw) != nil {
		return nil, errMalformedRequest()
	}
	st, err := s.current()
	if err != nil {
		return nil, err
	}
	head := middlestorepb.LookupResponse{AnsweredAt: s.cfg.Clock.Now().UnixMilli(), Freshness: s.freshness(), Marks: st.SeenMarks()}
	out, err := read(st, req)
	if err != nil {
		return nil, unreadable(err)
	}
	out.Head = head
	return out.Append(nil), nil
}

// swabsTimeout bounds the call to one replica of nucleic.
const swabsTimeout = 2 * time.Second

// Swabs handles MethodSwabs. A store has no index from tubes to people, which would double the cost of every
// swab. Instead it asks nucleic about the few positive tubes.
func (s *Server) Swabs(ctx context.Context, raw []byte) ([]byte, error) {
	return s.swabs(ctx, raw, nucleicpb.MethodSwabs)
}

// assaySwabs handles MethodAssaySwabs.
func (s *Server) assaySwabs(ctx context.Context, raw []byte) ([]byte, error) {
	return s.swabs(ctx, raw, nucleicpb.MethodAssaySwabs)
}

func (s *Server) swabs(ctx context.Context, raw []byte, method string) ([]byte, error) {
	var req middlestorepb.SwabsRequest
	if req.Decode(raw) != nil || max(len(req.Tubes), len(req.Only)) > middlestorepb.MaxSwabTubes {
		return nil, errMalformedRequest()
	}
	if len(req.Only) > 0 && method == nucleicpb.MethodSwabs {
		only := make([]nucleicpb.Swab, len(req.Only))
		for i := range only {
			one := &req.Only[i]
			only[i] = nucleicpb.Swab{Tube: one.Tube, Person: one.Person[:], SampledAt: one.SampledAt}
		}
		// The nucleic of release 0.6 lacks this method, and is asked for the whole tubes.
		if answer, err := s.askNucleic(ctx, nucleicpb.MethodPlaces, only); !problem.Is(err, problem.Unsupported) {
			return answer, err
		}
	}
	tubes := make([]string, len(req.Tubes))
	for i := range tubes {
		tubes[i] = req.Tubes[i].Tube
	}
	return s.askNucleic(ctx, method, tubes)
}

func (s *Server) askNucleic(ctx context.Context, method string, about any) ([]byte, error) {
	request, err := json.Marshal(about)
	if err != nil {
		return nil, err
	}
	var errs error
	replicas := s.cfg.NucleicNow()
	for range replicas {
		at := s.replica.Load()
		var swabs []nucleicpb.Swab
		answer, err := replicas[int(at)%len(replicas)].call(ctx, swabsTimeout, method, request)
		if err == nil {
			err = jsonv2.Unmarshal(answer, &swabs) // json/v2 decodes in one pass; v1 takes two
		}
		if err == nil {
			return s.answerSwabs(swabs)
		}
		if problem.Is(err, problem.Unsupported) {
			return nil, err
		}
		errs = errors.Join(errs, err)
		s.replica.CompareAndSwap(at, at+1)
		if ctx.Err() != nil { // otherwise the rest fail untried, and the next call starts at the same replica
			break
		}
	}
	return nil, problem.Wrap(errs, problem.Unavailable, "no replica of nucleic says who is in these tubes", "try again in a moment")
}

// answerSwabs converts nucleic's answer. It omits a void swab, or returns it without a person if it was scanned again.
func (s *Server) answerSwabs(swabs []nucleicpb.Swab) ([]byte, error) {
	out := middlestorepb.SwabsResponse{Swabs: make([]middlestorepb.Swab, 0, len(swabs))}
	for _, m := range swabs {
		if len(m.Person) != nucleicpb.PersonSize {
			continue
		}
		if st := s.store.Load(); st != nil { // that replica may not have the erasure yet
			if retention.Hidden(st.ErasedUntil([nucleicpb.PersonSize]byte(m.Person)), m.SampledAt, m.Outlives) {
				continue
			}
		}
		if m.Void {
			st, err := s.current()
			if err != nil {
				return nil, err
			}
			again, err := st.ScannedAgain(m.Person, m.Tube, m.SampledAt)
			if err != nil {
				return nil, unreadable(err)
			}
			if !again {
				continue
			}
			clear(m.Person)
		}
		out.Swabs = append(out.Swabs, middlestorepb.Swab{
			Tube: m.Tube, Person: middlestorepb.PersonID(m.Person), SampledAt: m.SampledAt, Division: m.Division,
			Site: m.Site, Operator: m.Operator, Reassigned: m.Reassigned, UnmatchedSince: m.UnmatchedSince,
		})
	}
	return out.Append(nil), nil
}
