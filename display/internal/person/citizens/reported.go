package citizens

import (
	"cmp"
	"slices"
	"strings"

	"qianma/cluster/machine"
	"qianma/cluster/problem"
	"qianma/display/displaypb"
	"qianma/display/internal/service/core"
	"qianma/display/internal/service/residence"
	"qianma/display/internal/service/rest"
	"qianma/display/rules"
	"qianma/display/vault"
	"qianma/internal/domain/identity"
)

// Origin says where an application came from. It is stored inside the encrypted details.
type Origin string

const (
	FromRegister Origin = vault.RegisterOrigin
	FromRealName Origin = "realname"
	fromPerson   Origin = "" // the person applied, or an officer did for them
)

// outranks reports whether o is more likely than other to know where somebody lives today.
func (o Origin) outranks(other Origin) bool {
	ascending := []Origin{FromRegister, FromRealName, fromPerson}
	return slices.Index(ascending, o) > slices.Index(ascending, other)
}

// Reported is a person's details as a household register or a real-name service has them.
type Reported struct {
	Document *identity.Document `json:"document"`
	Name     string             `json:"name"`
	Phone    string             `json:"phone"`
	Division string             `json:"division"`
}

// Validate trims the details, and checks those that are not empty.
func (in *Reported) Validate() *problem.Problem {
	in.Name, in.Phone = strings.TrimSpace(in.Name), strings.TrimSpace(in.Phone)
	if rules.Length(in.Name) > rest.MaxName || len(in.Phone) > rest.MaxPhone {
		return rest.Explain(rest.CodeNameOrPhone)
	}
	if in.Division != "" && !rules.IsDivision(in.Division) {
		return rest.Explain(rules.CodeDivision)
	}
	return nil
}

// Application returns the application that should count for p after the report. That is the stored application,
// and isNew is false, if its origin outranks the report's, or if the report adds nothing. A report never removes
// a telephone or a township from an unchanged county.
func (in Reported) Application(c *core.Core, r machine.Reader, p identity.Person, origin Origin) (f *displaypb.CitizenApplied, isNew bool, err error) {
	at := c.Now()
	if current, _, ok := rules.Citizen(r, displaypb.Person(p)); ok {
		if countyEntry := overtakenEntry(c, r, current, in.Division); countyEntry != nil && origin == FromRegister {
			current, at = countyEntry, countyEntry.At // so that a county's next edition does not take the person back
		}
		details, err := c.Unseal(current.Person, current.KeyID, current.Sealed)
		if err != nil {
			return nil, false, err
		}
		if strings.HasPrefix(current.Division, in.Division) {
			in.Division = current.Division
		}
		if origin != FromRegister || core.County(current.Division) == core.County(in.Division) { // another county's register must not inherit the telephone
			in.Phone = cmp.Or(in.Phone, details.Phone)
		}
		unchanged := in.Name == details.Name && in.Phone == details.Phone && in.Division == current.Division
		if unchanged || Origin(details.Origin).outranks(origin) {
			return current, false, nil
		}
		at = max(at, current.At+1)
	}
	document, flags, err := in.Document.Normalize()
	if err != nil {
		return nil, false, err
	}
	f = &displaypb.CitizenApplied{
		Person: displaypb.Person(p), At: at, DocumentKind: string(document.Kind), Division: in.Division, Doubtful: flags.Has(identity.CheckDigit),
	}
	f.KeyID, f.Sealed, err = c.Vault.Seal(p, vault.Citizen{Name: in.Name, Number: document.Number, Phone: in.Phone, Origin: string(origin)})
	return f, true, err
}

// overtakenEntry returns the newest entry of a division's county, if another county's register has entered the person
// since. Otherwise it returns nil. newest is the person's newest application.
func overtakenEntry(c *core.Core, r machine.Reader, newest *displaypb.CitizenApplied, division string) *displaypb.CitizenApplied {
	county := core.County(division)
	if core.County(newest.Division) == county || !residence.IsEntry(c, newest) {
		return nil
	}
	for _, e := range slices.Backward(entriesOf(c, r, newest.Person, county)) {
		if !e.withdrawn {
			return e.CitizenApplied
		}
	}
	return nil
}
