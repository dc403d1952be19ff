// Command displayd is one replica of the display subsystem at one carrier.
package main

import (
	"qianma/cluster/catalog"
	"qianma/cluster/footprint"
	"qianma/cluster/node"
	"qianma/display"
	"qianma/internal/pages"
	"qianma/internal/provincefiles"
	"qianma/internal/sheet/areafile"
	"qianma/services/internal/daemon"
)

// headroomMiB is the memory that the first second of a traffic surge needs.
const headroomMiB = 32

func main() {
	daemon.Main("displayd", "citizens, restrictions, rule sets; codes and tokens", func(cfg node.Config) (*display.Service, error) {
		own, err := provincefiles.Read(cfg.Secrets, cfg.Division)
		if err != nil {
			return nil, err
		}
		site, err := pages.Site(own)
		if err != nil {
			return nil, err
		}
		s, err := display.Open(cfg, site, display.Readers{Lists: readList, Areas: areafile.Answer, Senders: senderFiles{}})
		if err == nil && !s.Topology.Runs(catalog.CodeServer) { // otherwise the code servers take the surge
			footprint.Headroom(headroomMiB)
		}
		return s, err
	})
}
