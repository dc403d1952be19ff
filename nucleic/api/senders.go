package api

import (
	"maps"
	"net/http"
	"slices"
	"sync"
	"time"

	"qianma/cluster/access"
	"qianma/cluster/web"
	"qianma/internal/domain/synthetic"
	"qianma/nucleic/internal/labs"
)

const (
	rejectionsKept  = 24 * time.Hour
	rejectionsLimit = 50_000 // of entries; further senders are not counted until older entries expire
)

// rejections are the rows of one sender and kind that were rejected with one code, in one hour.
type rejections struct {
	rejectionKey
	Rows   int       `json:"rows"`
	LastAt time.Time `json:"last_at"`
}

type rejectionKey struct {
	Sender string `json:"sender"`
	Kind   string `json:"kind"`
	Code   string `json:"code"`
	hour   int64
}

// rejectionLog keeps a day of this process's rejections, in memory. It is safe for concurrent use.
type rejectionLog struct {
	mu      sync.Mutex
	entries map[rejectionKey]rejections
	hour    int64 // in which expired entries were last removed
}

func (l *rejectionLog) add(sender, kind string, rowsByCode map[string]int, now time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire(now)
	for code, rows := range rowsByCode {
		key := rejectionKey{sender, kind, code, l.hour}
		if earlier, known := l.entries[key]; known || len(l.entries) < rejectionsLimit {
			l.entries[key] = rejections{key, earlier.Rows + rows, now.Truncate(time.Second)}
		}
	}
}

func (l *rejectionLog) expire(now time.Time) {
	if hour := now.Truncate(time.Hour).Unix(); hour != l.hour {
		l.hour = hour
		maps.DeleteFunc(l.entries, func(_ rejectionKey, r rejections) bool { return now.Sub(r.LastAt) > rejectionsKept })
	}
}

func (l *rejectionLog) list(now time.Time) []rejections {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.expire(now)
	return slices.AppendSeq([]rejections{}, maps.Values(l.entries))
}

// listSenders is GET /v1/senders.
func (a *API) listSenders(w http.ResponseWriter, r *http.Request) error {
	hours, err := intParam(r.URL.Query().Get("hours"), silentAfterHours, 0, hoursMax, invalidHours)
	if err != nil {
		return err
	}
	all, _ := a.labs.List(r.Context(), web.Visit(r).GrantsOf(access.Lab), a.clock.Now(), time.Duration(hours)*time.Hour)
	silent := []labs.Lab{}
	for _, lab := range all {
		if lab.Silent && !synthetic.IsDivision(lab.Division) {
			silent = append(silent, lab)
		}
	}
	return web.WriteJSON(w, http.StatusOK, struct {
		Rejected []rejections `json:"rejected"`
		Silent   []labs.Lab   `json:"silent"`
	}{a.rowCounter.rejections.list(a.clock.Now()), silent})
}
