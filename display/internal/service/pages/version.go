package pages

import (
	"strings"

	"qianma/cluster/node"
)

// Version returns a string that changes when a phone must fetch its pages again, or "" if the process has
// no pages.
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
