// Package docs holds the pages of the manual that the programs show.
package docs

import "embed"

// Incidents has the runbooks, in incidents and zh/incidents. /ops shows them to whoever an alert has paged.
//
//go:embed incidents/*.md zh/incidents/*.md
var Incidents embed.FS
