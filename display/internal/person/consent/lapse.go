package consent

import (
	"math"
	"slices"

	"qianma/cluster/machine"
	"qianma/display/displaypb"
	"qianma/display/internal/approval/office"
	"qianma/internal/domain/identity"
)

// lockLimits makes checking a limit and storing the consent atomic within this process, and returns the
// unlock function. It locks the holder if the role limits the people for one holder, and otherwise the
// person. The first byte of the holder's or person's hash selects the mutex.
func (h *Handler) lockLimits(f *displaypb.Consented) (unlock func()) {
	mu := &h.limitLocks[f.Person[0]]
	if roleLimits[f.Role].people > 0 {
		mu = &h.limitLocks[holderOf(f).prefix()[spaceBytes]]
	}
	mu.Lock()
	return mu.Unlock
}

// readActive returns the consents with a key prefix that have neither ended nor expired. The read is linearizable.
func (h *Handler) readActive(req *office.Request, prefix []byte) (all []*displaypb.Consented, err error) {
	err = h.ReadNewest(req.Context, shard, func(v machine.View) { all = scanActive(v, prefix, nil, req.At, math.MaxInt) })
	return all, err
}

// checkLimits refuses a new consent if its holder or its person has reached the limit. Only usable
// consents count, as GET /v1/consents shows them. The state machine cannot make this check, because it
// cannot read grants or other shards.
func (h *Handler) checkLimits(req *office.Request, local *replica, f *displaypb.Consented) error {
	grantee, documents := holderOf(f), local.documents(identity.Person(f.Person))
	limits := map[string]int{ // by key prefix; 0 means no limit
		string(grantee.prefix()):       roleLimits[f.Role].people,
		string(personPrefix(f.Person)): maxHolders,
	}
	for prefix, limit := range limits {
		if limit == 0 {
			continue
		}
		all, err := h.readActive(req, []byte(prefix))
		if err != nil {
			return err
		}
		if len(all) < limit {
			continue
		}
		all = slices.DeleteFunc(all, func(other *displaypb.Consented) bool { return !local.isUsable(req.Visit.Caller, other) })
		renews := slices.ContainsFunc(all, func(other *displaypb.Consented) bool {
			return holderOf(other) == grantee && slices.Contains(documents, identity.Person(other.Person))
		})
		if len(all) >= limit && !renews {
			return h.Explain(codeTooMany)
		}
	}
	return nil
}

// lapsedConsentEndings returns the endings to commit before f, a new consent to a guardian. They end the consents
// that this guardian gave, and that lapsed with the guardian's previous consent. Without them, f would
// revive those consents.
func (h *Handler) lapsedConsentEndings(req *office.Request, local *replica, f *displaypb.Consented) (endings []*displaypb.Consented, err error) {
	if f.Role != guardian {
		return nil, nil
	}
	for _, document := range local.documents(identity.Person(f.Person)) {
		all, err := h.readActive(req, personPrefix(displaypb.Person(document)))
		if err != nil {
			return nil, err
		}
		for _, other := range all {
			if giver, ok := giverOf(other); ok && giver == holderOf(f) && !local.isSupported(other) {
				endings = append(endings, endingOf(other))
			}
		}
	}
	return endings, nil
}

// endingOf returns the fact that ends a lapsed consent. It is dated one millisecond after the consent, so
// that any later decision overrides it.
func endingOf(f *displaypb.Consented) *displaypb.Consented {
	return &displaypb.Consented{Person: f.Person, Role: f.Role, Holder: f.Holder, At: f.At + 1, Ended: true, By: f.By}
}
