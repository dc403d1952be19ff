package apply

import (
	_ "embed"
	"os"
	"path"
	"path/filepath"
	"strings"

	"qianma/services/qianma/internal/deploy/inventory"
	"qianma/services/qianma/internal/province"
)

//go:embed qianma.service
var unit string

//go:embed install.sh
var install string

// serviceOf returns a host's systemd unit. The unit's sandbox hides home and temporary directories, so a data folder
// inside one of them is bind-mounted.
func serviceOf(h province.Host) string {
	text := strings.ReplaceAll(unit, inventory.DefaultFolder, h.Folder)
	for _, hidden := range []string{"/home/", "/root/", "/tmp/", "/var/tmp/"} {
		if strings.HasPrefix(path.Clean(h.Folder), hidden) {
			return strings.Replace(text, "ProtectHome=true", "ProtectHome=tmpfs\nBindPaths="+h.Folder, 1)
		}
	}
	return text
}

// shellQuote quotes s as one word for a shell.
func shellQuote(s string) string { return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'" }

// write commits the site, writes each host's folder, and deletes the folders of removed hosts.
func (j *job) write() error {
	home := j.home
	if err := home.Commit(); err != nil {
		return err
	}
	if len(j.Package) > 0 {
		if err := setPackages(home.Package(), j.Package...); err != nil {
			return err
		}
	}
	for _, h := range j.site.Hosts {
		dir := home.HostFolder(h.Name)
		if err := home.Pack(h, filepath.Join(dir, "parcel")); err != nil {
			return err
		}
		fill := strings.NewReplacer("@HOST@", shellQuote(h.Name), "@FOLDER@", shellQuote(h.Folder))
		if err := province.Replace(filepath.Join(dir, "install.sh"), []byte(fill.Replace(install)), 0o755); err != nil {
			return err
		}
		if err := province.Replace(filepath.Join(dir, "qianma.service"), []byte(serviceOf(h)), 0o644); err != nil {
			return err
		}
		if err := j.addPackage(h, dir); err != nil {
			return err
		}
	}
	for _, old := range j.before {
		if _, stays := findHost(j.site.Hosts, old.Name); !stays {
			if err := os.RemoveAll(home.HostFolder(old.Name)); err != nil {
				return err
			}
		}
	}
	return home.ShareHeld()
}
