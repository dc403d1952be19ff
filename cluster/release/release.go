// Package release says which release a build is of.
package release

// Number is the release that this code becomes. It is raised with the first change
// after a release.
const Number = "0.7"

// Of names a build by its release and its commit: 0.2+c0ffee1.
func Of(commit string) string { return Number + "+" + commit }
