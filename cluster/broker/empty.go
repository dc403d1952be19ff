package broker

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/nats-io/nats.go/jetstream"
)

// MaxAge goes by the server's clock, and an expired message stays in its file until all others
// there have expired: for a week, in a quiet stream. So a province that forgets has its streams
// emptied daily. A follower that misses a message because of that pulls it.

func sweptSubject(carrier, subsystem string) string {
	return "fact." + carrier + "." + subsystem + ".swept"
}

// Swept asks the keeper of this carrier's streams to empty them. A subsystem may not do that
// itself.
func (j *JetStream) Swept(ctx context.Context, subsystem string) error {
	if _, err := j.js.Publish(ctx, sweptSubject(j.cfg.Carrier, subsystem), nil, jetstream.WithRetryAttempts(0)); err != nil {
		return fmt.Errorf("broker: swept: %w", err)
	}
	return nil
}

// EmptyIfSwept empties the streams if that subsystem has asked. Its request goes with the last of them.
func (j *JetStream) EmptyIfSwept(ctx context.Context, subsystem string) error {
	out, err := j.js.Stream(ctx, Out(j.cfg.Carrier))
	if err == nil {
		_, err = out.GetLastMsgForSubject(ctx, sweptSubject(j.cfg.Carrier, subsystem))
	}
	if err != nil {
		return nil // no request, or the stream is unreachable, which a beat reports
	}
	for _, want := range slices.Backward(j.streams()) {
		s, err := j.js.Stream(ctx, want.Name)
		if err == nil {
			err = s.Purge(ctx)
		}
		if err != nil && !errors.Is(err, jetstream.ErrStreamNotFound) {
			return fmt.Errorf("broker: empty stream %s: %w", want.Name, err)
		}
	}
	return nil
}
