package api

import (
	"context"

	"qianma/cluster/problem"
)

// Words shows the table of codes to its test.
func Words() map[string]*problem.Problem { return problems }

// Joined is the outcome of one row in several shards.
var Joined = mergeOutcomes

// LookAt bounds the tubes that a page of a lab's list opens, until what it returns is called.
func LookAt(n int) (back func()) {
	was := scanMax
	scanMax = n
	return func() { scanMax = was }
}

// CodesOf lists the codes under which a printed number may be stored.
func (a *API) CodesOf(number string) []string {
	q := a.newQuery(context.Background())
	defer q.close()
	return mapSlice(q.codesOf(number, true), func(code *[]byte) string { return string(*code) })
}
