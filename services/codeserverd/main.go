// Command codeserverd is one code server at one carrier.
package main

import (
	"qianma/cluster/node"
	"qianma/display/codeserver"
	"qianma/services/internal/daemon"
	"qianma/services/internal/pages"
)

func main() {
	daemon.Main("codeserverd", "shows codes to phones, gates and booths, from a mirror of display's facts", func(cfg node.Config) (*codeserver.Service, error) {
		site, err := pages.Site()
		if err != nil {
			return nil, err
		}
		return codeserver.Open(cfg, site)
	})
}
