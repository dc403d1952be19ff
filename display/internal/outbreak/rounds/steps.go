package rounds

import (
	"fmt"
	"time"

	"qianma/display/colour"
	"qianma/display/internal/healthcode/code"
	"qianma/internal/domain/moment"
)

// The texts are formats whose first argument is the round's title.
var (
	textDue        = colour.Text{ZH: "%s：请在 %s 至 %s 检测", EN: "%s: Take a test between %s and %s"}
	textMayBeDue   = colour.Text{ZH: "%s：住在范围内且未采样的，请在 %s 至 %s 检测", EN: "%s: If you live in its area and have no swab, take a test between %s and %s"}
	textMissed     = colour.Text{ZH: "%s：已截止，没有查到您的采样，请尽快检测", EN: "%s: It has closed, and no swab of yours is known. Take a test soon"}
	textExcused    = colour.Text{ZH: "%s：您已免检", EN: "%s: You are excused"}
	textIsolated   = colour.Text{ZH: "%s：请按管控要求检测，不要去排队", EN: "%s: Follow your own measures, and do not queue"}
	textVaccinated = colour.Text{ZH: "%s：接种疫苗不久，不用参加", EN: "%s: Not needed so soon after a dose"}
)

// addSteps adds the round's instructions to the person's code: for the time until the round closes, and afterwards.
func (n notice) addSteps(e *code.Evaluation, lang colour.Lang) {
	opens, closes := time.UnixMilli(n.Opens).UTC(), time.UnixMilli(n.Closes).UTC()
	if text, exempt := n.exemption(e); exempt {
		e.AddStep(code.AnswerStep{Code: "round", Text: fmt.Sprintf(text.In(lang), n.Title), ExpiresAt: closes})
		return
	}
	missed := code.AnswerStep{Code: "round_missed", Text: fmt.Sprintf(textMissed.In(lang), n.Title), Bookable: true, Notice: true, From: opens}
	if e.Input.Now < n.Closes {
		text, certain := textMayBeDue, n.status == due || n.status == movedIn
		if certain {
			text = textDue
		}
		e.AddStep(code.AnswerStep{
			Code: "round", Text: fmt.Sprintf(text.In(lang), n.Title, formatLocal(opens), formatLocal(closes)),
			Bookable: true, Notice: certain, From: opens, Until: closes, ExpiresAt: closes,
		})
		missed.AppearsAt = closes
	}
	if n.status == due {
		e.AddStep(missed)
	}
}

// exemption returns why the person need not take part.
func (n notice) exemption(e *code.Evaluation) (_ colour.Text, exempt bool) {
	freed := e.Verdict.Level <= colour.Green // isolation at any time since the opening exempts a person
	switch {
	case n.status == excused, n.status == isolated && freed:
		return textExcused, true
	case n.status == isolated:
		return textIsolated, true
	}
	return textVaccinated, n.status == vaccinated
}

func formatLocal(t time.Time) string { return t.In(moment.Zone).Format("01-02 15:04") }
