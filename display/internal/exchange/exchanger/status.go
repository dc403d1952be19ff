package exchanger

import (
	"net/http"
	"slices"

	"qianma/cluster/retention"
	"qianma/cluster/web"
	"qianma/display/displaypb"
	"qianma/display/internal/exchange/peers"
	"qianma/display/internal/exchange/protocol"
	"qianma/display/internal/exchange/travel"
	"qianma/display/internal/store/kinds"
)

type peerStatus struct {
	peers.Public
	URLs        []string   `json:"urls"`
	Fingerprint string     `json:"fingerprint"`
	Quota       int        `json:"quota"`
	AskedToday  int        `json:"asked_today"`
	Reached     kinds.Time `json:"reached,omitzero"`
	Silent      bool       `json:"silent"`
	Days        []string   `json:"days"`
	MissingDays []string   `json:"missing_days"`
}

// status is GET /v1/exchange.
func (s *Service) status(w http.ResponseWriter, r *http.Request) error {
	tx, now, all := s.Begin(r.Context()), s.Now(), []peerStatus{}
	period := s.declared.Period(now)
	expectsContact := func(p *peers.Peer) bool { return !period.IsOver(now) && now-period.From > p.Due().Milliseconds() }
	for _, p := range s.book.In(tx.Shard(peers.Shard)) {
		one := peerStatus{
			Public: p.Public(), URLs: append([]string{}, p.URLs...), Fingerprint: p.Fingerprint, Quota: p.Quota,
			AskedToday: new(quota).used(s, tx, p, now), Reached: kinds.Time(p.Reached), Silent: p.Silent(now) && expectsContact(p),
		}
		one.Days, one.MissingDays = importedDays(peers.Files(tx.Shard(peers.Shard), p.Province), now)
		all = append(all, one)
	}
	if err := tx.Close(); err != nil {
		return err
	}
	return web.WriteJSON(w, http.StatusOK, map[string][]peerStatus{"peers": all})
}

// importedDays returns the day of each imported file, and the days without a file between the first file and yesterday.
func importedDays(files []displaypb.PeerReached, now int64) (imported, missing []string) {
	imported, missing = []string{}, []string{}
	for _, f := range files {
		imported = append(imported, f.Day)
	}
	for at := now - travel.Kept; at < now && len(imported) > 0; at += retention.Day {
		if day := protocol.DayOf(at); day > slices.Min(imported) && !slices.Contains(imported, day) {
			missing = append(missing, day)
		}
	}
	return imported, missing
}
