package status

import (
	"slices"
	"testing"

	"qianma/services/qianma/internal/cli/term"
)

// Goal: lost disks take one line of the first screen, however many replicas and shards report them.
func TestLostDisksAreToldOnce(t *testing.T) {
	o := sixHosts()
	for _, name := range []string{"unicom-nucleic-1", "unicom-nucleic-2"} {
		p := o.Find(name)
		p.Status = []byte(`{"shards": [{"shard": 0, "lost": ["a", "b"]}, {"shard": 1}, {"shard": 2, "lost": ["a", "b"]}, {"shard": 3, "lost": ["b", "c"]}]}`)
		p.readStatus()
	}
	o.evaluate()
	const advice = "; go on with: qianma recover --carrier unicom --subsystem nucleic"
	want := []string{
		"nucleic at unicom: a and b have lost their disks, so nobody can lead shards 0 and 2" + advice,
		"nucleic at unicom: b and c have lost their disks, so nobody can lead shard 3" + advice,
	}
	if got := losses(new(term.Output), o.Report); !slices.Equal(got, want) || len(o.Losses) != 3 {
		t.Errorf("%d losses: %q", len(o.Losses), got)
	}
}
