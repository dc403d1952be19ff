package apply

import (
	"testing"

	"qianma/services/qianma/internal/operate/status"
)

func TestARollingUpgradeStartsFromRelease06(t *testing.T) {
	const silent = ""
	for version, refused := range map[string]bool{"c990a14": true, "0.5+068f4a32": true, "0.6+44ee895f": false, "0.10+c0ffee1": false, silent: false} {
		r := status.Report{Processes: []status.Process{{Name: "a", Version: "0.7+c0ffee2"}, {Name: "b", Version: version}}}
		if err := refuseTooOld(r); (err != nil) != refused {
			t.Errorf("%q: %v", version, err)
		}
	}
}
