//go:build system

package main

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"qianma/loadtest/internal/crowd"
	"qianma/loadtest/province"
)

// Goal: behind the shipped nginx, overloaded code servers keep serving, a gate stops people who turn red
// meanwhile, and everybody is served afterwards. Each load repeats until that is so: no time or share is asserted.
func TestProcessesSurviveAnOverloadBehindNginx(t *testing.T) {
	if nginxPath() == "" {
		t.Skip("nginx is not installed")
	}
	p := newProof(t, nil, "-scale", "small", "-phones", "200", "-qianma", filepath.Join(os.Getenv("QIANMA_BIN"), "qianma"),
		"-nginx-conf", "../../../services/package/nginx/qianma.conf")
	ctx, cancel := context.WithTimeout(t.Context(), 6*time.Minute)
	defer cancel()
	step := deployed(func(r *stepRun, ctx context.Context) error {
		m, err := r.prepareMorning(ctx)
		if err != nil {
			return err
		}
		codeServers, err := m.pidsOf(province.CodeServer)
		if err != nil {
			return err
		}
		return m.withCrowd(ctx, 1, func(ctx context.Context, c *crowd.Crowd, proxies []*proxy) error {
			err := throttled(codeServers, codeServerShare, func() error { return overloadUntilRedIsStopped(t, ctx, m, c, proxies[0]) })
			for err == nil {
				calm := c.Run(ctx, crowd.Phase{Length: time.Second, Rate: 20}).Between(0, time.Second)
				if calm.Outcomes[crowd.Served] == calm.People {
					break
				}
				err = ctx.Err()
			}
			return err
		})
	})
	if err := step(&stepRun{proof: p, dir: p.out}, ctx); err != nil {
		t.Fatal(err)
	}
}

func overloadUntilRedIsStopped(t *testing.T, ctx context.Context, m *morningRun, c *crowd.Crowd, p *proxy) error {
	m.gate.holders = m.gate.holders[:2*groupSize]
	overload := crowd.Phase{Length: m.length, Rate: 2000, Urgent: 20}
	for group := proxyGroup; ctx.Err() == nil; group = healthyGroup {
		visits, err := m.runWithGate(ctx, c, p, group, overload)
		if err != nil {
			return err
		}
		count, atGate := visits.Between(0, overload.Length), m.gate.judge()
		t.Logf("%+v; at the gate, %s", count, atGate.text)
		protected := count.Outcomes[crowd.Refused] > 0 && count.Outcomes[crowd.Failed] == 0 && count.UrgentServed > 0
		if protected && atGate.verdict == held {
			return nil
		}
	}
	return ctx.Err()
}
