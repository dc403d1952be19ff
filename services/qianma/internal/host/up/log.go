package up

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"os"
)

// supervisorLog is the supervisor's log. Every record goes to the file, and its message also goes to the console.
type supervisorLog struct {
	*slog.Logger
	file *os.File
}

// Close closes the file.
func (j *supervisorLog) Close() error { return j.file.Close() }

// eventsMax bounds the messages buffered for the console. Further messages are only in the file.
const eventsMax = 256

// logMax is the size above which openLog rotates an earlier supervisor's log.
const logMax = 16 << 20

func openLog(path string) (*supervisorLog, <-chan string, error) {
	if info, err := os.Stat(path); err == nil && info.Size() > logMax {
		if err := os.Rename(path, path+".1"); err != nil && !errors.Is(err, os.ErrNotExist) {
			return nil, nil, err
		}
	}
	f, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o640)
	if err != nil {
		return nil, nil, err
	}
	events := make(chan string, eventsMax)
	h := &consoleHandler{Handler: slog.NewTextHandler(io.Writer(f), nil), events: events}
	return &supervisorLog{slog.New(h), f}, events, nil
}

// consoleHandler is a slog.Handler that also sends each record's message to the console.
type consoleHandler struct {
	slog.Handler
	events chan<- string
}

func (t *consoleHandler) Handle(ctx context.Context, r slog.Record) error {
	select {
	case t.events <- r.Message:
	default:
	}
	return t.Handler.Handle(ctx, r)
}
