package pages

import (
	"crypto/sha256"
	"embed"
	"fmt"
	"io/fs"

	"qianma/cluster/divisions"
	"qianma/cluster/release"
	"qianma/cluster/web"
)

//go:embed site src
var files embed.FS

// Site returns every page with its assets. They are bundled when the first file is requested,
// so a process that starts serves its API without waiting for them.
func Site() (*web.Static, error) {
	return web.NewLazyStatic(func() (map[string][]byte, error) { return build(files) }).VersionedBy(sourceVersion), nil
}

// sourceVersion is a hash of what the bundles are made from. Every code names the version, and must
// not wait a second for esbuild.
func sourceVersion() string {
	hash := sha256.New()
	fmt.Fprintln(hash, release.Number, divisions.Guizhou)
	// Reading embedded files cannot fail, and a directory counts as empty.
	_ = fs.WalkDir(files, ".", func(name string, _ fs.DirEntry, _ error) error {
		content, _ := files.ReadFile(name)
		fmt.Fprintf(hash, "%s %x\n", name, sha256.Sum256(content))
		return nil
	})
	return fmt.Sprintf("%.8x", hash.Sum(nil))
}
