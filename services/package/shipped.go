// Package shipped embeds the files of the package that `qianma apply` delivers to other machines, so
// that they are always of the same build as the files that it generates.
package shipped

import "embed"

// Nginx has the proxies' configuration, in the folder nginx.
//
//go:embed nginx/*.conf
var Nginx embed.FS
