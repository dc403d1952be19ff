package rules

import "qianma/display/displaypb"

// IsListRow reports whether the restriction is a row of a list.
func (h *Held) IsListRow() bool { return h.List != displaypb.ID{} }

// IsMatch reports whether the restriction comes from a lead: a list had only a telephone number,
// and an officer matched the number with the person.
func (h *Held) IsMatch() bool { return h.Matched != displaypb.ID{} }

// IsSingle reports whether the restriction was imposed by itself, by an officer or a rule service.
func (h *Held) IsSingle() bool { return !h.IsListRow() && !h.IsMatch() }

// IsCurrent reports whether the restriction is neither replaced nor released. It may have expired.
func (h *Held) IsCurrent() bool { return h.ReplacedAt == 0 && h.ReleasedAt == 0 }
