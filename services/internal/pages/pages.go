// Package pages holds the pages that people see: for a phone, a gate and an
// operator. They are plain files without a framework or a build step, and load
// nothing from elsewhere.
//
// The scripts run on browsers back to iOS 12 and Android WebView 64, which a
// test holds by what newer browsers alone understand. Older ones are shown /plain.
package pages

import (
	"embed"
	"io/fs"

	"qianma/cluster/web"
)

//go:embed site
var files embed.FS

// Site is every page with what it needs.
func Site() (*web.Static, error) {
	site, err := fs.Sub(files, "site")
	if err != nil {
		return nil, err
	}
	return web.NewStatic(minified{site})
}
