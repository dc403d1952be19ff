package looks

import "qianma/cluster/access"

// LimitSavedCodes counts a check of a saved code, and refuses a caller that exceeds the rate of looks. It records
// nothing. These checks have a count of their own, so that a refused gate can still look up the card.
func (s *Service) LimitSavedCodes(v *access.Visit) error {
	if !v.Enforced() {
		return nil
	}
	if pause := s.countLook("saved codes of " + v.Caller.Principal); pause > 0 {
		return errRate.After(pause)
	}
	return nil
}
