//go:build !unix

package node

func filesAllowed() int { return 0 }
