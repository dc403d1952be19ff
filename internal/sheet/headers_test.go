package sheet

import (
	"testing"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/mapping"
	"qianma/internal/sheet/internal/schema"
)

// Words of two columns must not be the same: a file could not be read.
func TestEveryWordMeansOneColumn(t *testing.T) {
	for name, kind := range schema.Kinds {
		seen := map[string]string{}
		for i := range kind.Columns {
			c := &kind.Columns[i]
			for _, w := range append(append([]string{}, c.Headers...), c.StandIns...) {
				key := celltext.HeaderKey(w)
				if other, ok := seen[key]; ok {
					t.Errorf("%s: %q means %s and %s", name, w, other, c.Field)
				}
				seen[key] = c.Field + "/" + c.Headers[0]
			}
		}
		if _, err := mapping.New(&kind, nil); err != nil {
			t.Error(err)
		}
	}
}
