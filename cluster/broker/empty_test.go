package broker_test

import (
	"bytes"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/fact"
	"qianma/cluster/feed/feedtest"
)

func TestStreamsAreEmptiedOnceAfterASweep(t *testing.T) {
	h, ctx := newHost(t), bounded(t)
	j, o := h.connect(t, nil), feedtest.Origin("unicom", 0, 1)
	onDisk := func(b fact.Block) (found bool) {
		_ = filepath.WalkDir(h.dir, func(path string, _ fs.DirEntry, _ error) error {
			raw, _ := os.ReadFile(path)
			found = found || bytes.Contains(raw, b.Append(nil))
			return nil
		})
		return found
	}
	first := feedtest.Next(o, fact.Mark{}, 3, 40)
	second := feedtest.Next(o, first.Mark(), 3, 40)
	_, err := j.Ensure(ctx, true)
	if err := errors.Join(err, j.Publish(ctx, []fact.Block{first}), j.Swept(ctx, "other"), j.EmptyIfSwept(ctx, "governor")); err != nil || !onDisk(first) {
		t.Fatalf("emptied at another subsystem's request, or %v", err)
	}
	if err := errors.Join(j.Swept(ctx, "governor"), j.EmptyIfSwept(ctx, "governor"), j.Publish(ctx, []fact.Block{second}), j.EmptyIfSwept(ctx, "governor")); err != nil {
		t.Fatal(err)
	}
	feedtest.Eventually(t, "the first block leaves the disk", func() bool { return !onDisk(first) })
	if last, err := j.Last(ctx, o); err != nil || last != second.Last() {
		t.Fatalf("the block after the sweep: %d, %v", last, err)
	}
}
