package officer

import "testing"

func TestAMissingProvinceIsAnError(t *testing.T) {
	var o options
	o.Data = t.TempDir()
	if _, err := o.ProvideClient(t.Context()); err == nil {
		t.Error("an empty directory is taken for a province")
	}
}
