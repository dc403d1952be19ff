package up

import (
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"

	"qianma/cluster/problem"
	"qianma/cluster/topology"
	"qianma/services/qianma/internal/host/localstate"
	"qianma/services/qianma/internal/province"
)

// localState serves a backup or apply. It returns a part of the file that the query names or, without a file, the index
// of the process's audit log.
func localState(t *province.Tenant, name string, q url.Values) (any, error) {
	p := topology.Process{Name: name, Carrier: t.Host.Carrier}
	dirs, _ := os.ReadDir(filepath.Join(string(t.Layout), p.Carrier)) // includes removed processes
	if !slices.Contains(t.Host.Processes, name) && !slices.ContainsFunc(dirs, func(d os.DirEntry) bool { return d.Name() == name }) {
		return nil, problem.New(problem.NotFound, "no process here is called "+name, "qianma processes lists the names")
	}
	if !q.Has("file") {
		return localstate.ReadIndex(t.Process(p))
	}
	offset, err := strconv.ParseInt(q.Get("offset"), 10, 64)
	if err != nil {
		return nil, problem.Wrap(err, problem.Invalid, "the offset is no number", "send a number of bytes")
	}
	return localstate.Read(t.Process(p), q.Get("file"), offset)
}
