package lexicon

import (
	"errors"
	"fmt"
	"strings"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/lazyregexp"
	"qianma/vaccine/schedule"
)

// Vaccine is the vaccine that a product's name identifies.
type Vaccine struct {
	Id       string // the ID to send; "" if the name itself means COVID-19, or the row is not sent
	Unlisted error  // why no product in the catalogue matches; Id is then the nearest
	Presumed bool   // the name does not say which disease it is against
	Other    bool
	Doubt    Doubt
}

func (v Vaccine) IsAnother() bool { return v.Id != "" && v.Id != schedule.Covid }

// listed looks a name up in the catalogue. v is the name's meaning when only COVID-19 is known.
func (l *Lexicon) listed(name string, v Vaccine) Vaccine {
	if l.Catalogue == nil {
		return v
	}
	p, err := l.Catalogue.IdentifyStrictly(name)
	lower := strings.ToLower(celltext.Plain(name))
	switch covid := CovidVaccine.MatchString(lower); {
	case err == nil && p.ID == schedule.Covid:
		return Vaccine{}
	case err == nil:
		return Vaccine{Id: p.ID}
	case errors.Is(err, schedule.ErrNoVaccine):
		return Vaccine{Other: true}
	case p != nil:
		return Vaccine{Id: p.ID, Unlisted: err}
	case v.Other, !errors.Is(err, schedule.ErrUnknown):
		return Vaccine{Unlisted: err}
	case covid:
		rest := vaccineWords.ReplaceAllString(lower, " ")
		if p, _ := l.Catalogue.Identify(rest); p != nil && p.ID != schedule.Covid || otherVaccine.MatchString(rest) {
			return Vaccine{Unlisted: schedule.ErrAmbiguous}
		}
	default:
		v.Presumed = v.Doubt != Explained && !l.isCovidCode("CN "+name)
	}
	return v
}

// mapped returns the vaccine to which --columns maps a name, if any.
func (l *Lexicon) mapped(name string) (v Vaccine, ok bool) {
	if len(l.Own) == 0 {
		return v, false
	}
	id, named := l.Own[[2]string{"vaccine", celltext.WordKey(name)}]
	term, own := l.Own[[2]string{"product", celltext.WordKey(name)}]
	switch {
	case named && (l.Catalogue == nil || l.Catalogue.Product(id) == nil):
		v.Unlisted = errors.New("--columns gives it an id that no product has")
	case named:
		v.Id = id
	case term == "other":
		v.Other = true
	case own && l.Catalogue != nil:
		if p, err := l.Catalogue.Identify(name); !errors.Is(err, schedule.ErrUnknown) && (p == nil || p.ID != schedule.Covid) {
			v.Id = schedule.Covid // the province would identify the name differently
		}
	}
	return v, named || own
}

// InSystem prefixes a bare number with its code system: "CN 0101". COVID-19's codes are left unchanged.
func (l *Lexicon) InSystem(system, product string) string {
	if l.Catalogue == nil || !schedule.IsNumber(celltext.Plain(product)) {
		return product
	}
	if _, own := l.mapped(product); own {
		return product
	}
	digits, _, _ := strings.Cut(celltext.Plain(product), ".")
	stated := "CVX " + product
	if system == "cn" {
		stated = fmt.Sprintf("CN %04s", digits)
	}
	if l.isCovidCode(stated) && !schedule.MayBeNational(product) {
		return product
	}
	return stated
}

func (l *Lexicon) isCovidCode(code string) bool {
	p, err := l.Catalogue.Identify(code)
	return err == nil && p.ID == schedule.Covid
}

var (
	CovidVaccine = schedule.CovidName
	otherVaccine = lazyregexp.New(`流感|流行性|[甲乙戊]肝|肝炎|卡介|脊灰|脊髓灰|百白破|白破|破伤风|百日咳|麻疹|麻腮|麻风|风疹|腮腺|[乙流]脑|脑炎|脑膜炎|水痘|疱疹|狂犬|狂苗|球菌|[0-9]价肺炎|乳头瘤|宫颈癌|轮状|手足口|肠道病毒|[四五]联|出血热|伤寒|霍乱|黄热|\ba\+c\b|\bacyw|\b[ac]群` +
		`|\b(?:flu|influenza|hep(?:atitis)? ?[abe]|bcg|[io]pv|polio|dtap?|tdap|tetanus|mmr|measles|varicella|zoster|rabies|pneumococcal|meningococcal|pcv[0-9]*|ppsv?23|hib|hpv[0-9]*|rotavirus|ev71)\b`)
	vaccineWords = celltext.Vocabulary(schedule.CovidWords.String())
	vaccineWord  = lazyregexp.New(`苗|vac`)
)

// IsOtherVaccine reports whether a name is a non-COVID-19 vaccine. COVID-19 wins, as some of its vaccines name their vector.
func IsOtherVaccine(name string) bool {
	return otherVaccine.MatchString(name) && !CovidVaccine.MatchString(name)
}

func identifyVaccine(name string) Vaccine {
	switch name = strings.ToLower(celltext.Plain(name)); {
	case IsOtherVaccine(name):
		return Vaccine{Other: true}
	case IsCode(name) && !CovidVaccine.MatchString(name):
		return Vaccine{Doubt: Annotated}
	case !celltext.Leaves(vaccineWords, name):
		return Vaccine{}
	case CovidVaccine.MatchString(name) && (vaccineWord.MatchString(name) || !celltext.Leaves(vaccineWords, annotation.ReplaceAllString(name, " "))):
		return Vaccine{Doubt: Annotated}
	}
	return Vaccine{Doubt: Unexplained}
}

func (l *Lexicon) Vaccine(name string) Vaccine {
	if v, own := l.mapped(name); own {
		return v
	}
	if len(name) > MaxNameBytes {
		return Vaccine{Doubt: Unexplained}
	}
	v, known := l.vaccines[name]
	if !known {
		if v = l.listed(name, identifyVaccine(name)); l.vaccines == nil || len(l.vaccines) == MaxNames {
			l.vaccines = map[string]Vaccine{}
		}
		l.vaccines[strings.Clone(name)] = v
	}
	return v
}
