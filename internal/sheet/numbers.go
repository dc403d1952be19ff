package sheet

import (
	"cmp"

	"qianma/internal/sheet/profile"
)

// Numbers is what the sender has said about its specimen numbers: profile.Own, profile.Shared, or "".
func (o *Options) Numbers() string {
	if o.Profile == nil {
		return ""
	}
	return o.Profile.Numbers
}

// askAboutNumbers asks a sender of both swabs and results whether it numbers its specimens itself. A file that holds
// both is asked about once, with its swabs. Nothing is proposed, because no file shows the answer.
func (s *surveyor) askAboutNumbers() {
	kind, opt := s.file.meaning.Kind, &s.file.options
	isSwabs := kind.Name == "registrations"
	if !isSwabs && !kind.Tested() {
		return
	}
	applies := opt.SendsBoth
	if opt.Combined {
		applies = isSwabs
	}
	answer := cmp.Or(s.answers[profile.NumbersQuestion], s.Profile.Numbers)
	if _, answered := s.answers[profile.NumbersQuestion]; !applies && !answered && answer == "" {
		return
	}
	s.Profile.Numbers = answer
	s.ask(profile.Question{
		ID: profile.NumbersQuestion, Topic: profile.AboutNumbers, Subject: kind.Columns[kind.At("tube")].Chinese(),
		Choices: []profile.Choice{{Value: profile.Own, Label: "本单位自己编号，别的单位可能重号"}, {Value: profile.Shared, Label: "全省唯一的试管条码"}},
		Answer:  answer, Confirmed: answer != "" && answer == s.confirmed.Numbers,
	})
}
