// Command codeserverd is one code server at one carrier.
package main

import (
	"qianma/cluster/footprint"
	"qianma/cluster/node"
	"qianma/display/codeserver"
	"qianma/internal/pages"
	"qianma/internal/provincefiles"
	"qianma/services/internal/daemon"
)

// headroomMiB is the memory that the first second of a traffic surge needs.
const headroomMiB = 32

func main() {
	daemon.Main("codeserverd", "shows codes to phones, gates and booths, from a mirror of display's facts", func(cfg node.Config) (*codeserver.Service, error) {
		footprint.Headroom(headroomMiB)
		own, err := provincefiles.Read(cfg.Secrets, cfg.Division)
		if err != nil {
			return nil, err
		}
		site, err := pages.Site(own)
		if err != nil {
			return nil, err
		}
		return codeserver.Open(cfg, site)
	})
}
