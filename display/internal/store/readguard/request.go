package readguard

import (
	"context"
	"net/http"
	"sync/atomic"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
)

// answerHeaders describe an answer that was withheld, so they must not accompany the refusal.
var answerHeaders = []string{"Content-Length", "Content-Encoding", "Content-Disposition", "Etag", "Location"}

// Guard returns a handler that neither answers nor commits after a read of the replica has failed.
func (r *Replica) Guard(handle web.HandlerFunc) web.HandlerFunc {
	return func(w http.ResponseWriter, in *http.Request) error {
		req := &request{ResponseWriter: w, replica: r, failureAtStart: r.last.Load()}
		err := handle(req, in.WithContext(context.WithValue(in.Context(), requestKey{}, req)))
		if req.mayAnswer() {
			return err
		}
		for _, name := range answerHeaders {
			w.Header().Del(name)
		}
		return req.readFailure()
	}
}

// Propose implements machine.Proposer. It refuses the commit of a guarded request after a failed read.
func (r *Replica) Propose(ctx context.Context, shard int, p machine.Proposal) (machine.Receipt, error) {
	if req, guarded := ctx.Value(requestKey{}).(*request); guarded {
		if err := req.readFailure(); err != nil {
			return machine.Receipt{}, err
		}
		req.proposed.Store(true)
	}
	return r.Proposer.Propose(ctx, shard, p)
}

type requestKey struct{}

// request is the response writer of a guarded request.
type request struct {
	http.ResponseWriter
	replica        *Replica
	failureAtStart *failure // the last failure before the request began
	proposed       atomic.Bool
	answering      bool
}

// readFailure returns nil if no read has failed since the request began.
func (r *request) readFailure() error {
	switch last := r.replica.last.Load(); {
	case last == r.failureAtStart:
		return nil
	case r.proposed.Load():
		return problem.Wrap(last.err, problem.Unknown, "a read failed after this display had begun to store the request", "send the request again with the same Idempotency-Key")
	default:
		return Refusal(last.err)
	}
}

// mayAnswer reports whether the handler's answer goes out. An answer that has begun is completed.
func (r *request) mayAnswer() bool {
	r.answering = r.answering || r.readFailure() == nil
	return r.answering
}

func (r *request) WriteHeader(status int) {
	if r.mayAnswer() {
		r.ResponseWriter.WriteHeader(status)
	}
}

func (r *request) Write(p []byte) (int, error) {
	if !r.mayAnswer() {
		return 0, r.readFailure()
	}
	return r.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (r *request) Unwrap() http.ResponseWriter { return r.ResponseWriter }
