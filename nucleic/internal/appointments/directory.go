package appointments

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"qianma/cluster/access"
	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/cluster/web"
	"qianma/internal/domain/divisions"
	"qianma/internal/domain/geo"
	"qianma/internal/domain/synthetic"
	"qianma/nucleic/internal/appointments/booking"
	pb "qianma/nucleic/internal/appointments/bookingpb"
)

// The directory is cached for cacheTimePerSite times the number of sites, up to cacheTimeMax. A small directory is cheap
// to read, and so is always fresh.
const (
	cacheTimePerSite = time.Millisecond
	cacheTimeMax     = 30 * time.Second
	loadWait         = 10 * time.Second
)

// directory is an immutable snapshot of all sites that have opening hours.
type directory struct {
	sites    map[string][]*pb.Site // by county
	queues   map[string]*pb.Queue  // by site
	counties []county
	until    time.Duration // of Clock.Elapsed
}

// county lets a phone find the sites near it without sending its position.
type county struct {
	Division string  `json:"division"`
	Sites    int     `json:"sites"`
	Lat      float64 `json:"lat,omitzero"`
	Lon      float64 `json:"lon,omitzero"`
	Radius   int     `json:"radius_m,omitzero"` // within which all its sites lie
}

type directoryCache struct {
	last    atomic.Pointer[directory]
	loading singleflight.Group
}

func (h *Handler) currentDirectory(ctx context.Context) (*directory, error) {
	c := &h.directory
	if d := c.last.Load(); d != nil && h.Clock.Elapsed() < d.until {
		return d, nil
	}
	_, err, _ := c.loading.Do("", func() (any, error) { return nil, h.loadDirectory(context.WithoutCancel(ctx)) })
	return c.last.Load(), err
}

func (h *Handler) loadDirectory(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, loadWait)
	defer cancel()
	var sites []*pb.Site
	var queues []*pb.Queue
	stale, err := h.read(ctx, func(r machine.Reader) { sites, queues = booking.Sites(r), booking.Queues(r, h.now()) })
	if err != nil {
		return err
	}
	if stale && len(sites) == 0 {
		return errMayLackSites
	}
	h.applyOwnerDivisions(ctx, sites...)
	d := newDirectory(sites, queues)
	d.until = h.Clock.Elapsed() + min(cacheTimeMax, cacheTimePerSite*time.Duration(len(sites)))
	h.directory.last.Store(d)
	return nil
}

func countyOf(division string) string { return divisions.Code(division).County() }

func newDirectory(sites []*pb.Site, queues []*pb.Queue) *directory {
	d := &directory{sites: map[string][]*pb.Site{}, queues: map[string]*pb.Queue{}}
	points := map[string][]geo.Point{}
	for _, s := range slices.DeleteFunc(sites, func(s *pb.Site) bool { return len(s.Week) == 0 }) {
		countyCode := countyOf(s.Division)
		d.sites[countyCode] = append(d.sites[countyCode], s)
		if p, known := pointOf(s); known {
			points[countyCode] = append(points[countyCode], p)
		}
	}
	for _, countyCode := range slices.Sorted(maps.Keys(d.sites)) {
		var middle geo.Point
		if len(points[countyCode]) > 0 {
			middle = geo.Centre(points[countyCode])
		}
		radius := 0
		for _, p := range points[countyCode] {
			radius = max(radius, 1+int(middle.Metres(p)))
		}
		d.counties = append(d.counties, county{countyCode, len(d.sites[countyCode]), middle.Lat, middle.Lon, radius})
	}
	for _, q := range queues {
		d.queues[q.Site] = q
	}
	return d
}

// page returns a page of a division's sites, ordered by county and id. The cursors after and next have the form
// "county.site". For a township, it returns the sites of the whole county.
func (d *directory) page(division, after string) (sites []*pb.Site, next string) {
	lastCounty, lastSite, _ := strings.Cut(after, ".")
	for _, c := range d.counties {
		if c.Division < lastCounty || synthetic.Hidden(c.Division, division) || !access.Above(countyOf(division), c.Division) {
			continue
		}
		for _, s := range d.sites[c.Division] {
			if len(sites) == pageSize {
				last := sites[pageSize-1]
				return sites, countyOf(last.Division) + "." + last.Site
			}
			if c.Division > lastCounty || s.Site > lastSite {
				sites = append(sites, s)
			}
		}
	}
	return sites, ""
}

var errDivision = problem.New("invalid_division", "the division is not a code of 6, 9 or 12 digits", "send that of a county, such as 520102")

// listSites is GET /v1/sites.
func (h *Handler) listSites(w http.ResponseWriter, r *http.Request) error {
	division, now := r.URL.Query().Get("division"), h.now()
	if division != "" && !access.IsDivision(division) {
		return errDivision
	}
	d, err := h.currentDirectory(r.Context())
	if err != nil {
		return err
	}
	sites, next := d.page(division, r.URL.Query().Get("after"))
	shown := make([]publicSite, len(sites))
	for i, s := range sites {
		shown[i] = publicSiteOf(s, d.queues[s.Site], now)
	}
	counties := slices.DeleteFunc(slices.Clone(d.counties), func(c county) bool { return synthetic.Hidden(c.Division, division) })
	return web.WriteJSON(w, http.StatusOK, struct {
		Sites    []publicSite `json:"sites"`
		Next     string       `json:"next,omitzero"`
		Counties []county     `json:"counties"`
	}{shown, next, counties})
}
