package broker

import (
	"context"
	"errors"
	"fmt"

	"github.com/nats-io/nats.go/jetstream"
)

// Sum lets tests forge messages.
var Sum = sumOf

// BeatOf returns the sequence number in our stream of a carrier's newest beat, which changes with
// every beat that arrives; 0: none is held.
func (j *JetStream) BeatOf(ctx context.Context, carrier string) (uint64, error) {
	s, err := j.js.Stream(ctx, j.streamOf(carrier))
	if err != nil {
		return 0, fmt.Errorf("broker: beat: %w", err)
	}
	m, err := s.GetLastMsgForSubject(ctx, beatSubject(carrier))
	if errors.Is(err, jetstream.ErrMsgNotFound) {
		return 0, nil
	}
	if err != nil {
		return 0, fmt.Errorf("broker: beat: %w", err)
	}
	return m.Sequence, nil
}
