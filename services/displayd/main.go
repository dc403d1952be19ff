// Command displayd is one replica of the display subsystem at one carrier.
package main

import (
	"qianma/cluster/footprint"
	"qianma/cluster/node"
	"qianma/display"
	"qianma/services/internal/areafile"
	"qianma/services/internal/daemon"
	"qianma/services/internal/pages"
)

// headroomMiB is what the first second of a crowd takes.
const headroomMiB = 32

func main() {
	daemon.Main("displayd", "citizens, restrictions, rule sets; codes and tokens", func(cfg node.Config) (*display.Service, error) {
		footprint.Headroom(headroomMiB)
		site, err := pages.Site()
		if err != nil {
			return nil, err
		}
		return display.OpenWithReaders(cfg, site, display.Readers{Lists: readList, Areas: areafile.Answer})
	})
}
