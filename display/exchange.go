package display

import (
	"cmp"
	"os"
	"slices"

	"qianma/cluster/topology"
	"qianma/display/api"
)

// exchange has the leader of the first shard send for its carrier. A card names the carriers' displays in turn.
func (s *Service) exchange() api.Exchange {
	c := api.Exchange{Marks: s.Replica.Marks, Leads: func() bool { _, self := s.Replica.Leader(0); return self }}
	displays, urls := slices.Clone(s.Topology.Select("", "display")), s.Topology.PageURLs()
	slices.SortStableFunc(displays, func(a, b topology.Process) int { return cmp.Compare(a.Ordinal, b.Ordinal) })
	for _, p := range displays {
		url := urls[p.Name]
		if url != "" && p.Public == "" && s.Config.CA != "" {
			url = "https://" + p.HTTP
		}
		if url != "" && !slices.Contains(c.URLs, url) {
			c.URLs = append(c.URLs, url)
		}
	}
	if s.Config.CA != "" {
		c.Authorities = func() ([]byte, error) { return os.ReadFile(s.Config.CA) }
	}
	return c
}
