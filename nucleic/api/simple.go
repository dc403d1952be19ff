package api

import (
	"qianma/cluster/identity"
	"qianma/cluster/web"
)

// ReadSimple implements web.Simple.
func (in *registration) ReadSimple(s web.SimpleJSON) bool {
	var read registration
	if !s.Object(func(name string) bool { return read.member(&s, name) }) || !s.Ended() {
		return false
	}
	*in = read
	return true
}

func (in *registration) member(s *web.SimpleJSON, name string) bool {
	switch name {
	case "person":
		return s.Text(&in.Person)
	case "document":
		in.Document = new(identity.Document)
		return s.Object(func(name string) bool { return documentMember(in.Document, s, name) })
	case "tube":
		return s.Text(&in.Tube)
	case "pool":
		return s.Text((*string)(&in.Pool)) || s.Digits((*string)(&in.Pool))
	case "site":
		return s.Text(&in.Site)
	case "sampled_at":
		return s.Time(&in.SampledAt)
	case "channel":
		return s.Text(&in.Channel)
	case "operator":
		return s.Text(&in.Operator)
	case "device":
		return s.Text(&in.Device)
	case "division":
		return s.Text(&in.Division)
	}
	return false
}

func documentMember(d *identity.Document, s *web.SimpleJSON, name string) bool {
	switch name {
	case "kind":
		return s.Text((*string)(&d.Kind))
	case "number":
		return s.Text(&d.Number)
	case "country":
		return s.Text(&d.Country)
	}
	return false
}
