// Command displayd is one replica of the display subsystem at one carrier.
package main

import (
	"qianma/cluster/node"
	"qianma/display"
	"qianma/services/internal/areafile"
	"qianma/services/internal/daemon"
	"qianma/services/internal/pages"
)

func main() {
	daemon.Main("displayd", "citizens, restrictions, rule sets; codes and tokens", func(cfg node.Config) (*display.Service, error) {
		site, err := pages.Site()
		if err != nil {
			return nil, err
		}
		return display.OpenWithReaders(cfg, site, display.Readers{Lists: readList, Areas: areafile.Answer, Senders: senderFiles{}})
	})
}
