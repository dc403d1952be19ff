package areas

import (
	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/jsonout"
)

// nearHome returns the person's home township if it has an area, or else their county if it has an area, or
// else "".
func (b *Board) nearHome(e *code.Evaluation) string {
	reading := b.recent(e.Input.Now)
	if len(reading.affected) == 0 {
		return ""
	}
	switch home := e.Home(b.core).Division; {
	case reading.Has(home):
		return townshipOf(home)
	case home != "" && reading.Has(home[:countyDigits]):
		return home[:countyDigits]
	}
	return ""
}

// appendAnswer implements code.Contributor.Answer.
func (b *Board) appendAnswer(out []byte, e *code.Evaluation, _ colour.Lang) []byte {
	near := b.nearHome(e)
	if near == "" {
		return out
	}
	if intervals := e.Rules.AreaRefresh.Filled(); len(near) > countyDigits {
		e.RefreshWithin(intervals.Township)
	} else {
		e.RefreshWithin(intervals.County)
	}
	return jsonout.String(append(out, `,"areas_in":`...), near[:countyDigits])
}

// plain implements code.Contributor.Plain.
func (b *Board) plain(e *code.Evaluation) []string {
	if b.nearHome(e) == "" {
		return nil
	}
	return []string{"您居住的区县有风险区，这不改变健康码的颜色"}
}
