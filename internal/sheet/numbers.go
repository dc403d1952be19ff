package sheet

import (
	"cmp"

	"qianma/internal/sheet/profile"
)

// Numbers returns the sender's answer about its specimen numbers: profile.Own, profile.Shared, or "".
func (o *Options) Numbers() string {
	if o.Profile == nil {
		return ""
	}
	return o.Profile.Numbers
}

// askAboutNumbers shows the sender's earlier answer about specimen numbers, so that it can be changed. Other senders are not
// asked, because the province works out which swab each result belongs to.
func (s *surveyor) askAboutNumbers() {
	kind := s.file.meaning.Kind
	if kind.Name != "registrations" && !kind.Tested() {
		return
	}
	answer := cmp.Or(s.answers[profile.NumbersQuestion], s.Profile.Numbers)
	if _, answered := s.answers[profile.NumbersQuestion]; !answered && answer == "" {
		return
	}
	s.Profile.Numbers = answer
	s.ask(profile.Question{
		ID: profile.NumbersQuestion, Topic: profile.AboutNumbers, Subject: kind.Columns[kind.At("tube")].Chinese(),
		Choices: []profile.Choice{{Value: profile.Own, Label: "本单位自己编号，别的单位可能重号"}, {Value: profile.Shared, Label: "全省唯一的试管条码"}},
		Answer:  answer, Confirmed: answer != "" && answer == s.confirmed.Numbers,
	})
}
