package areas

import (
	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/display/internal/service/jsonout"
	"qianma/display/internal/service/residence"
)

// nearHome returns the person's home township if it has an area, or else their county if it has an area, or
// else "".
func (b *Board) nearHome(e *code.Evaluation) string {
	if s := b.recent(e.Input.Now); len(s.near) > 0 {
		return b.nearIn(s, e)
	}
	return ""
}

func (b *Board) nearIn(s *Reading, e *code.Evaluation) (division string) {
	residence.Local(b.core, e.States(), func(home residence.Home, _ residence.Reader) {
		if s.Has(home.Division) {
			division = townshipOf(home.Division)
		} else if home.Division != "" && s.Has(home.Division[:countyDigits]) {
			division = home.Division[:countyDigits]
		}
	})
	return division
}

// appendAnswer implements code.Contributor.Answer.
func (b *Board) appendAnswer(out []byte, e *code.Evaluation, _ colour.Lang) []byte {
	near := b.nearHome(e)
	if near == "" {
		return out
	}
	if after := e.Rules.AreaRefresh.Filled(); len(near) > countyDigits {
		e.RefreshWithin(after.Township)
	} else {
		e.RefreshWithin(after.County)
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
