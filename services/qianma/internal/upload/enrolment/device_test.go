package enrolment

import (
	"os"
	"path/filepath"
	"testing"

	"qianma/cluster/problem"
)

func TestAnEnrolmentWithoutAnAnswerGoesOnWithItsKey(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "device")
	key, earlier, err := deviceKey(dir, "one")
	if err != nil || earlier {
		t.Fatal(earlier, err)
	}
	if again, earlier, err := deviceKey(dir, "one"); err != nil || !earlier || !again.Equal(key) {
		t.Errorf("the same code again: earlier %t, %v", earlier, err)
	}
	if _, _, err := deviceKey(dir, "other"); !problem.Is(err, problem.Conflict) {
		t.Errorf("another code: %v", err)
	}
	if err := os.WriteFile(filepath.Join(dir, PassFile), nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := deviceKey(dir, "one"); !problem.Is(err, problem.Conflict) {
		t.Errorf("a device that is enrolled: %v", err)
	}
}
