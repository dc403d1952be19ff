package immunisation

import (
	"testing"

	"qianma/cluster/leaktest"
)

func TestMain(m *testing.M) { leaktest.Main(m) }
