package broker

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/nats-io/nats.go/jetstream"
)

// A beat is a message without facts on a subject of the OUT stream. It takes the same path as
// facts, so its arrival at the other carrier proves that the path works, which no connection's
// state does.
func beatSubject(carrier string) string { return "fact." + carrier + ".backbone.beat" }

// Beat sends a beat and returns when the stream has stored it.
func (j *JetStream) Beat(ctx context.Context) error {
	_, err := j.js.Publish(ctx, beatSubject(j.cfg.Carrier), []byte(time.Now().UTC().Format(time.RFC3339Nano)), jetstream.WithRetryAttempts(0))
	if err != nil {
		return fmt.Errorf("broker: beat: %w", err)
	}
	return nil
}

// Arrived returns the sequence number in our stream of a carrier's newest message, be it a beat or
// facts. On a busy link a beat waits behind facts, whose arrival proves the link just as well.
func (j *JetStream) Arrived(ctx context.Context, carrier string) (uint64, error) {
	s, err := j.js.Stream(ctx, j.streamOf(carrier))
	if err != nil {
		return 0, fmt.Errorf("broker: stream %s: %w", j.streamOf(carrier), err)
	}
	return s.CachedInfo().State.LastSeq, nil
}

// Remake deletes a stream and makes it anew. Followers that still need its blocks pull them.
func (j *JetStream) Remake(ctx context.Context, stream string) error {
	// A server that is asked to make a stream while it deletes it may delete the new one's files.
	j.ensuring.Lock()
	defer j.ensuring.Unlock()
	if err := j.js.DeleteStream(ctx, stream); err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
		return fmt.Errorf("broker: delete stream %s: %w", stream, err)
	}
	_, err := j.Ensure(ctx, true)
	return err
}
