package pages

import (
	"embed"

	"qianma/cluster/web"
)

//go:embed site src
var files embed.FS

// Site returns every page with its assets. They are bundled when the first file is requested,
// so a process that starts serves its API without waiting for them.
func Site() (*web.Static, error) {
	return web.NewLazyStatic(func() (map[string][]byte, error) { return build(files) }), nil
}
