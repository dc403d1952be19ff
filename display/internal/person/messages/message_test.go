package messages

import (
	"encoding/json/v2"
	"testing"
)

func TestAStoredMessageOfFormat1IsReadWhole(t *testing.T) {
	const stored = `{"id":"msg_k5wq2mzt7hxc4bnr3dvj6yplae","person":"p_gd3e4bqq4nuofwmx44hom5lbrm",` +
		`"news":{"colour":"green","managed":true},"office":"520103","state":"waiting","at":1646136000000,"next_try":1646136005000}`
	var m message
	if err := json.Unmarshal([]byte(stored), &m); err != nil || !m.reportsRestriction() {
		t.Fatalf("%+v, %v", m, err)
	}
	if again, _ := json.Marshal(&m); string(again) != stored {
		t.Errorf("it is written back as %s", again)
	}
}
