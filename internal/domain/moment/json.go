package moment

import (
	"encoding/json/jsontext"
	"time"

	"qianma/cluster/problem"
)

// Time is a time in the body of a request: any string or number that Parse accepts. null leaves it unset.
type Time struct{ time.Time }

// UnmarshalJSONFrom reads the next value.
func (t *Time) UnmarshalJSONFrom(d *jsontext.Decoder) error {
	raw, err := d.ReadValue()
	if err != nil {
		return err
	}
	switch raw.Kind() {
	case 'n':
		return nil
	case '0':
		return t.set(string(raw))
	case '"':
		if t.UnmarshalText(raw[1:len(raw)-1]) == nil { // RFC 3339, as programs write it
			return nil
		}
		text, err := jsontext.AppendUnquote(nil, raw)
		if err != nil {
			return err
		}
		return t.set(string(text))
	}
	return problem.New(problem.Malformed, "a time is a string or a number", example)
}

func (t *Time) set(text string) (err error) {
	t.Time, err = Parse(text, Zone)
	return err
}
