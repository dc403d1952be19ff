// Command codeserverd is one code server at one carrier.
package main

import (
	"qianma/cluster/footprint"
	"qianma/cluster/node"
	"qianma/display/codeserver"
	"qianma/services/internal/daemon"
	"qianma/services/internal/pages"
)

// headroomMiB is what the first second of a crowd takes.
const headroomMiB = 32

func main() {
	daemon.Main("codeserverd", "shows codes to phones, gates and booths, from a mirror of display's facts", func(cfg node.Config) (*codeserver.Service, error) {
		footprint.Headroom(headroomMiB)
		site, err := pages.Site()
		if err != nil {
			return nil, err
		}
		return codeserver.Open(cfg, site)
	})
}
