package pages

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"

	"qianma/cluster/web"
	"qianma/internal/provincefiles"
)

//go:embed bundled site
var files embed.FS

// Site returns every page with its assets, adapted to the province's own files.
func Site(own provincefiles.Files) (*web.Static, error) {
	version, err := digest(own)
	if err != nil {
		return nil, err
	}
	o, err := newOverlay(read, own)
	if err != nil {
		return nil, err
	}
	return web.NewLazyStatic(version, o.read), nil
}

// digest changes with everything that a browser stores. A page names its assets by their content,
// so the assets need not be read.
func digest(own provincefiles.Files) (string, error) {
	names, err := fs.Glob(files, "bundled/*.html")
	if err != nil {
		return "", err
	}
	sum := sha256.New()
	fmt.Fprintln(sum, own)
	for _, name := range append(names, "site/sw.js") {
		content, err := files.ReadFile(name)
		if err != nil {
			return "", err
		}
		sum.Write(content)
	}
	return fmt.Sprintf("%.8x", sum.Sum(nil)), nil
}

// read returns a bundled page or asset, or else a file of the folder site as it is.
func read(name string) ([]byte, error) {
	if content, err := files.ReadFile("bundled/" + name); err == nil {
		return content, nil
	}
	return files.ReadFile("site/" + name)
}
