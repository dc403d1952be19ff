package province

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"qianma/cluster/catalog"
	"qianma/cluster/catalog/catalogtest"
	"qianma/cluster/problem"
	"qianma/cluster/topology"
)

// TestAProvinceGainsASubsystem opens a province with a later build: the processes that it
// had keep their addresses, and the new ones have ports, certificates and their key.
func TestAProvinceGainsASubsystem(t *testing.T) {
	var made []*Home
	for range turns {
		h := open(t, t.TempDir(), Wish{Links: Proxied})
		must(t, h.Close())
		made = append(made, h)
	}
	catalogtest.Add(t)
	for _, was := range made {
		h := open(t, string(was.Layout), Wish{Shards: map[string]int{catalogtest.Name: 2}})
		if h.Moved {
			continue
		}
		saved, err := topology.Load(h.Layout.Topology())
		must(t, err)
		for _, p := range was.Topology.Processes {
			if now, _ := saved.Find(p.Name); now != p {
				t.Errorf("%+v became %+v", p, now)
			}
		}
		added := saved.Select("", catalogtest.Name)
		if len(added) != 6 || saved.ShardsOf(catalogtest.Name) != 2 || !slices.Equal(h.Gained, []string{catalogtest.Name}) {
			t.Fatalf("gained %v: %d processes, %d shards", h.Gained, len(added), saved.ShardsOf(catalogtest.Name))
		}
		var all []string
		for _, p := range saved.Processes {
			all = append(all, Addresses(p)...)
		}
		for _, l := range h.links.Links {
			all = append(all, l.Listen)
		}
		slices.Sort(all)
		if len(slices.Compact(slices.Clone(all))) != len(all) {
			t.Errorf("an address is given twice: %v", all)
		}
		must(t, h.Prepare(added[0]))
		for _, file := range []string{filepath.Join(h.Secrets(), catalogtest.Key), filepath.Join(h.Process(added[0]), "tls", added[0].Name+".pem")} {
			if _, err := os.Stat(file); err != nil {
				t.Error(err)
			}
		}
		must(t, h.Close())
		if _, err := OpenHome(string(h.Layout), Wish{Shards: map[string]int{catalogtest.Name: 3}}, nothingRuns); !problem.Is(err, problem.Invalid) {
			t.Errorf("its shards were changed afterwards: %v", err)
		}
		return
	}
	t.Error("moved although nobody took the ports")
}

func TestAProvinceThatRunsGainsNothingYet(t *testing.T) {
	was := open(t, t.TempDir(), Wish{})
	catalogtest.Add(t)
	h := &Home{Plan: was.Plan}
	h.addSubsystems(was.Topology, true)
	if was.Topology.Runs(catalogtest.Name) || !slices.Equal(h.Postponed, []string{catalogtest.Name}) {
		t.Errorf("gained %v, postponed %v", h.Gained, h.Postponed)
	}
}

// TestPackagesOfOtherBuilds has a host take an older package, which lacks a daemon, and then
// the same build whole, as after an older supervisor has left one out.
func TestPackagesOfOtherBuilds(t *testing.T) {
	older := catalog.Names()
	catalogtest.Add(t)
	pack := func(subsystems []string) *bytes.Buffer {
		const script = "#!/bin/sh\n"
		var raw bytes.Buffer
		z := gzip.NewWriter(&raw)
		w := tar.NewWriter(z)
		for _, s := range subsystems {
			must(t, w.WriteHeader(&tar.Header{Name: "qianma-1/lib/qianma/" + Program(s), Mode: 0o755, Size: int64(len(script))}))
			_, err := w.Write([]byte(script))
			must(t, err)
		}
		must(t, errors.Join(w.Close(), z.Close()))
		return &raw
	}
	l := Layout(t.TempDir())
	if err := l.Unpack(t.Context(), "qianma-1", pack(older[1:])); !problem.Is(err, problem.Invalid) {
		t.Errorf("a package without %s: %v", Program(older[0]), err)
	}
	must(t, l.Unpack(t.Context(), "qianma-1", pack(older)))
	must(t, l.Unpack(t.Context(), "qianma-1", pack(catalog.Names())))
	if _, err := os.Stat(filepath.Join(l.Builds(), "qianma-1", Program(catalogtest.Name))); err != nil {
		t.Error(err)
	}
}
