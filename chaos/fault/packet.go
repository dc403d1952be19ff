package fault

import (
	"context"
	"fmt"
	"slices"
	"time"

	"qianma/internal/admin"
	"qianma/internal/netfault/link"
	"qianma/internal/netfault/wire"
)

// reorderDelay is the default delay of the packets that reordered packets overtake.
const reorderDelay = Duration(20 * time.Millisecond)

func init() {
	registerPacketFault("packet-loss", "a share of the packets between the carriers is lost", func(r *wire.Rule, s Spec) { r.Loss = s.Share })
	registerPacketFault("packet-duplicate", "a share of the packets between the carriers comes twice", func(r *wire.Rule, s Spec) { r.Duplicate = s.Share })
	registerPacketFault("packet-corrupt", "a share of the packets between the carriers has one bit wrong", func(r *wire.Rule, s Spec) { r.Corrupt = s.Share })
	registerPacketFault("packet-reorder", "a share of the packets between the carriers overtakes the others", func(r *wire.Rule, s Spec) {
		r.Reorder, r.Delay = s.Share, s.Delay.D()
		if s.Delay == 0 {
			r.Delay = reorderDelay.D()
		}
	})
	registerPacketFault("packet-delay", "packets between the carriers are late, each by another time", func(r *wire.Rule, s Spec) { r.Delay, r.Jitter = s.Delay.D(), s.Jitter.D() })
	registerPacketFault("packet-rate", "few bytes a second pass between the carriers", func(r *wire.Rule, s Spec) { r.BytesRate = s.Bytes })
}

// registerPacketFault registers a fault on the packets between the carriers. change sets the fault's fields of the rule.
func registerPacketFault(name, says string, change func(*wire.Rule, Spec)) {
	register(Fault{Name: name, Says: says, Needs: Namespaces, plan: func(p *Plan, s Spec, t Targets) error {
		from, err := t.sourceCarriers()
		if err != nil {
			return err
		}
		if s.For == 0 {
			return fmt.Errorf("%s needs for: how long it lasts", name)
		}
		for i, carrier := range from {
			r := wire.Rule{ID: fmt.Sprintf("%s-%d", p.ID, i+1), From: carrier, Seed: p.Seed + uint64(i)}
			change(&r, s)
			if err := r.Validate(); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
			p.inject(Action{Do: "harm", Harm: &r, For: p.expiry()}, Action{Do: "harmed", Harm: &r})
			p.undo(Action{Do: "unharm", Harm: &r})
			p.verify(Action{Do: "unharmed", Harm: &r})
		}
		return nil
	}})
}

// sourceCarriers returns the carriers whose outgoing packets the target's links select. Only whole carriers can be selected,
// because packets do not name a process.
func (t Targets) sourceCarriers() ([]string, error) {
	var out []string
	for _, x := range t.Links {
		if !isWholeCarrier(x.from) || !isWholeCarrier(x.to) {
			return nil, fmt.Errorf("packets are harmed between whole carriers: write link:unicom-mobile or link:unicom->mobile, not %s", t.Text)
		}
		out = append(out, x.from[0].Carrier)
		if x.both {
			out = append(out, x.to[0].Carrier)
		}
	}
	if len(out) == 0 {
		return nil, fmt.Errorf("the target %q is no link: write link:unicom-mobile", t.Text)
	}
	return out, nil
}

func isWholeCarrier(side []link.Selector) bool {
	return len(side) == 1 && side[0].Carrier != "" && side[0].Name == "" && side[0].Subsystem == ""
}

func setPacketRule(ctx context.Context, w *admin.World, a Action) error {
	return w.Wire().Set(ctx, *a.Harm, a.For.D())
}

// checkPacketRule checks on the inter-carrier link itself that the rule is in force.
func checkPacketRule(ctx context.Context, w *admin.World, a Action) error {
	on, err := hasPacketRule(ctx, w, a.Harm)
	if err == nil && !on {
		err = fmt.Errorf("the line shows no harm to the packets of %s", a.Harm.From)
	}
	return err
}

func checkNoPacketRule(ctx context.Context, w *admin.World, a Action) error {
	on, err := hasPacketRule(ctx, w, a.Harm)
	if err == nil && on {
		err = fmt.Errorf("the packets of %s are still harmed", a.Harm.From)
	}
	return err
}

func hasPacketRule(ctx context.Context, w *admin.World, r *wire.Rule) (bool, error) {
	rules, err := w.Wire().Rules(ctx)
	return slices.ContainsFunc(rules, func(o wire.Rule) bool { return o.From == r.From }), err
}
