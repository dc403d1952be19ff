package display

import (
	"cmp"
	"os"
	"slices"

	"qianma/cluster/topology"
	"qianma/display/api"
)

// exchange configures the exchange with other provinces. The leader of shard 0 sends for its carrier.
func (s *Service) exchange() api.Exchange {
	c := api.Exchange{URLs: s.cardURLs, Marks: s.Replica.Marks, Leads: func() bool { _, self := s.Replica.Leader(0); return self }}
	if s.Config.CA != "" {
		c.Authorities = func() ([]byte, error) { return os.ReadFile(s.Config.CA) }
	}
	return c
}

// cardURLs returns the URLs of the current displays for the province's card, alternating between carriers.
func (s *Service) cardURLs() (all []string) {
	t := s.Current()
	displays, urls := slices.Clone(t.Select("", "display")), t.PageURLs()
	slices.SortStableFunc(displays, func(a, b topology.Process) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	for _, p := range displays {
		url := urls[p.Name]
		if url != "" && p.Public == "" && s.Config.CA != "" {
			url = "https://" + p.HTTP
		}
		if url != "" && !slices.Contains(all, url) {
			all = append(all, url)
		}
	}
	return all
}
