package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// sourceSince is how much of the other's OUT a new IN starts with. Followers have pulled the older
// blocks.
const sourceSince = 15 * time.Second

// streams are the streams this carrier should have.
func (j *JetStream) streams() []jetstream.StreamConfig {
	out := j.baseConfig(Out(j.cfg.Carrier))
	out.Description = "facts born at " + j.cfg.Carrier
	out.Subjects = []string{"fact." + j.cfg.Carrier + ".>"}
	all := []jetstream.StreamConfig{out}
	for _, other := range j.cfg.Others {
		in := j.baseConfig(In(other))
		in.Description = "facts born at " + other + ", sourced from there"
		// A new IN starts a little before now: followers that need history pull it, so it is not
		// sent to all.
		since := time.Now().Add(-sourceSince)
		in.Sources = []*jetstream.StreamSource{{
			Name:         Out(other),
			OptStartTime: &since,
			External:     &jetstream.ExternalStream{APIPrefix: "$JS." + j.cfg.OtherDomain(other) + ".API"},
		}}
		all = append(all, in)
	}
	return all
}

// baseConfig returns the configuration that all our streams share.
func (j *JetStream) baseConfig(name string) jetstream.StreamConfig {
	return jetstream.StreamConfig{
		Name: name, Storage: jetstream.FileStorage, Retention: jetstream.LimitsPolicy, Discard: jetstream.DiscardOld,
		MaxAge: j.cfg.MaxAge, MaxBytes: j.cfg.MaxBytes, Replicas: j.replicas(), Duplicates: 2 * time.Minute, AllowDirect: true,
	}
}

// replicas is how many copies a stream gets: a stream on one server of a
// cluster would be gone with it.
func (j *JetStream) replicas() int {
	if j.cfg.Replicas == 0 && j.conn.ConnectedClusterName() != "" {
		return 3
	}
	return max(1, j.cfg.Replicas)
}

// Ensure creates the missing streams. With mend, it also corrects the configuration of existing
// streams. It returns the names of the streams that it created.
func (j *JetStream) Ensure(ctx context.Context, mend bool) (made []string, err error) {
	var faults []error
	for _, want := range j.streams() {
		fresh, err := j.ensure(ctx, want, mend)
		if err != nil {
			faults = append(faults, fmt.Errorf("broker: stream %s: %w", want.Name, err))
		}
		if fresh {
			j.stats.streamsMade.Add(1)
			made = append(made, want.Name)
		}
	}
	return made, errors.Join(faults...)
}

func (j *JetStream) ensure(ctx context.Context, want jetstream.StreamConfig, mend bool) (fresh bool, err error) {
	s, err := j.js.Stream(ctx, want.Name)
	if errors.Is(err, jetstream.ErrStreamNotFound) {
		return j.create(ctx, want)
	}
	if err != nil || !mend || sameConfig(want, s.CachedInfo().Config) {
		return false, err
	}
	if have := s.CachedInfo().Config; len(have.Sources) == len(want.Sources) {
		for i := range want.Sources {
			want.Sources[i].OptStartTime = have.Sources[i].OptStartTime
		}
	}
	_, err = j.js.UpdateStream(ctx, want)
	return false, err
}

// notClustered is a single server's error for a stream with several copies. Such a server has a
// cluster name if it has a leaf link.
const notClustered jetstream.ErrorCode = 10074

// create makes a stream. A cluster that has too few servers for three copies
// gets one copy rather than none.
func (j *JetStream) create(ctx context.Context, want jetstream.StreamConfig) (bool, error) {
	_, err := j.js.CreateStream(ctx, want)
	if refusal, ok := errors.AsType[*jetstream.APIError](err); ok && j.cfg.Replicas == 0 && want.Replicas > 1 {
		want.Replicas = 1
		if _, err = j.js.CreateStream(ctx, want); err == nil && refusal.ErrorCode != notClustered {
			j.cfg.Logger.Warn("a stream has one copy, since NATS refused three", "stream", want.Name, "reason", refusal.Description)
		}
	}
	if errors.Is(err, jetstream.ErrStreamNameAlreadyInUse) {
		return false, nil // another process was quicker, perhaps with other limits
	}
	return err == nil, err
}

// sameConfig compares the fields that we set; a server fills in the rest.
func sameConfig(want, have jetstream.StreamConfig) bool {
	sameSource := func(a, b *jetstream.StreamSource) bool {
		return a.Name == b.Name && (a.External == nil) == (b.External == nil) && (a.External == nil || a.External.APIPrefix == b.External.APIPrefix)
	}
	return want.MaxAge == have.MaxAge && want.MaxBytes == have.MaxBytes && want.Replicas == have.Replicas &&
		slices.Equal(want.Subjects, have.Subjects) && slices.EqualFunc(want.Sources, have.Sources, sameSource)
}

// remake creates missing streams for a caller that has just missed one, at most once a second. A
// failure shows in that caller's next attempt.
func (j *JetStream) remake(ctx context.Context) {
	j.ensuring.Lock()
	defer j.ensuring.Unlock()
	if time.Since(j.ensured) < time.Second {
		return
	}
	j.ensured = time.Now()
	made, err := j.Ensure(ctx, false)
	if api, ok := errors.AsType[*jetstream.APIError](err); ok {
		j.refused.Store(&refusal{time.Now(), api.Description})
	} else if err == nil {
		j.refused.Store(nil)
	}
	if err != nil {
		j.cfg.Logger.Warn("streams are missing and cannot be made", "made", made, "err", err)
	} else if len(made) > 0 {
		j.cfg.Logger.Info("streams were missing", "made", made)
	}
}

// refusal is a server's reason for not making a stream.
type refusal struct {
	at     time.Time
	reason string
}

// refusalLasts is longer than a caller that misses a stream waits before asking for it again.
const refusalLasts = 30 * time.Second

// Refusal is why the server does not make the streams, in its words; "": it has not refused lately.
func (j *JetStream) Refusal() string {
	if r := j.refused.Load(); r != nil && time.Since(r.at) < refusalLasts {
		return r.reason
	}
	return ""
}

// Stream is how one of this carrier's streams is doing.
type Stream struct {
	Name     string `json:"name"`
	Messages uint64 `json:"messages"`
	Bytes    uint64 `json:"bytes"`
	Last     uint64 `json:"last"` // stream sequence
	Copies   int    `json:"copies"`
	Current  int    `json:"current"` // copies that are up to date, as the stream's leader sees them
	Sourced  bool   `json:"sourced"`
	Lag      uint64 `json:"lag"`       // messages the source has and we do not
	SilentMS int64  `json:"silent_ms"` // since the source was last heard of; negative: never
}

// Streams asks how each stream is doing.
func (j *JetStream) Streams(ctx context.Context) ([]Stream, error) {
	var all []Stream
	var faults []error
	for _, want := range j.streams() {
		s, err := j.js.Stream(ctx, want.Name)
		if err != nil {
			faults = append(faults, fmt.Errorf("broker: stream %s: %w", want.Name, err))
			continue
		}
		info := s.CachedInfo()
		one := Stream{Name: want.Name, Messages: info.State.Msgs, Bytes: info.State.Bytes, Last: info.State.LastSeq}
		one.Copies, one.Current = info.Config.Replicas, currentReplicas(info.Cluster)
		for _, src := range info.Sources {
			one.Sourced, one.Lag, one.SilentMS = true, src.Lag, src.Active.Milliseconds()
		}
		all = append(all, one)
	}
	return all, errors.Join(faults...)
}

// OtherAnswers asks another carrier's JetStream through the leaf link whether
// it is there.
func (j *JetStream) OtherAnswers(ctx context.Context, carrier string) error {
	_, err := j.conn.RequestWithContext(ctx, "$JS."+j.cfg.OtherDomain(carrier)+".API.INFO", nil)
	return err
}

// currentReplicas counts a stream's up-to-date copies; a server without a cluster has
// the only one.
func currentReplicas(c *jetstream.ClusterInfo) int {
	n := 1
	if c == nil {
		return n
	}
	for _, r := range c.Replicas {
		if r.Current && !r.Offline {
			n++
		}
	}
	return n
}
