package inventory

import (
	"path"
	"regexp"
)

var (
	// plainPath matches paths that need no quotes in a systemd unit.
	plainPath = regexp.MustCompile(`^[\pL\pN/._+=,@~-]+$`)
	// systemTree matches the system's directories, and everything below them.
	systemTree = regexp.MustCompile(`^/(bin|boot|dev|etc|lib|lib32|lib64|proc|run|sbin|sys|usr(/local)?/(bin|etc|include|lib|lib32|lib64|libexec|sbin|share|src)|var/(run|lock)|var/lib/(dpkg|rpm|systemd))(/|$)`)
	// sharedFolder matches directories that other programs use too.
	sharedFolder = regexp.MustCompile(`^/(home(/[^/]+)?|media|mnt|opt|root|srv|tmp|usr(/local)?|var(/(backups|cache|lib|local|log|mail|opt|spool|tmp|www))?)?$`)
)

// whyUnfit returns why a host cannot keep its data in a folder, or "" if it can. The installation makes the folder
// private, and gives everything in it to the user qianma.
func whyUnfit(folder string) string {
	switch clean := path.Clean(folder); {
	case !path.IsAbs(folder):
		return "it is no path from the root"
	case !plainPath.MatchString(folder):
		return "it has other characters than letters, digits and /._+=,@~-"
	case systemTree.MatchString(clean), sharedFolder.MatchString(clean):
		return "it belongs to the system, and would be given to the user qianma"
	}
	return ""
}
