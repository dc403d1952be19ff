package pages

import (
	"strings"

	"qianma/cluster/node"
)

// Version tells a phone when to fetch its page anew; "" where there are no pages.
//
// The build's version stands for the pages and their bundler. A build without a clean version
// uses the digest of the pages' sources.
func (h *Handler) Version() string {
	if h.files == nil {
		return ""
	}
	if strings.HasPrefix(node.Version, "dev") || strings.HasSuffix(node.Version, "-dirty") {
		return version(h.files.Version(), h.origins())
	}
	return version(node.Version, h.origins())
}
