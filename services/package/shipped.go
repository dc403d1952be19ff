// Package shipped embeds the packaged files that `qianma apply` delivers to other machines, so that they always match
// the build that generates the other files.
package shipped

import "embed"

// Nginx has the proxies' configuration, in the folder nginx.
//
//go:embed nginx/*.conf
var Nginx embed.FS
