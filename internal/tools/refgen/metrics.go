package main

import (
	"fmt"
	"go/ast"
	"maps"
	"regexp"
	"slices"
	"strings"

	"qianma/internal/alerts"
)

var (
	metricName   = regexp.MustCompile(`^qianma_[a-z0-9_…]*[a-z]$`)
	metricPrefix = regexp.MustCompile(`^"(qianma_[a-z_]*_)"$`)
)

// findMetrics returns the help text of each metric, by name.
func findMetrics(s *source) map[string]string {
	metrics := map[string]string{}
	for _, f := range s.files {
		for node := range ast.Preorder(f.File) {
			if name, help := metricAt(s, f, node); metricName.MatchString(name) && strings.Contains(help, " ") {
				metrics[name] = help
			}
		}
	}
	return metrics
}

// metricAt returns the fields Name and Help of a literal, or else the first two values of a literal or call.
func metricAt(s *source, f *goFile, node ast.Node) (name, help string) {
	var values []ast.Expr
	prefix := ""
	named := s.namedValues(f, node)
	switch n := node.(type) {
	case *ast.CompositeLit:
		values = n.Elts
	case *ast.CallExpr:
		if values = n.Args; named["help"] != nil {
			prefix = prefixAddedBy(s.callees(f, n)[0])
		}
	}
	if named["name"] != nil && named["help"] != nil {
		values = []ast.Expr{named["name"], named["help"]}
	}
	if len(values) < 2 {
		return "", ""
	}
	if name = s.text(f, values[0]); !strings.HasPrefix(name, "qianma_") {
		name = prefix + name
	}
	return name, s.text(f, values[1])
}

// prefixAddedBy returns what a helper puts before a metric's name, such as "qianma_feed_".
func prefixAddedBy(helper function) string {
	for node := range ast.Preorder(helper.body) {
		if text, ok := node.(*ast.BasicLit); ok && metricPrefix.MatchString(text.Value) {
			return strings.Trim(text.Value, `"`)
		}
	}
	return ""
}

func writeMetrics(p *page, s *source) error {
	p.paragraph("## Metrics\n\nEach process serves its metrics at `/metrics`, in the Prometheus text format. Backups and the probe write theirs to files, for node_exporter. In `qianma_rpc_…`, the dots stand for `client` or `server`.")
	p.table("Metric", "Meaning")
	metrics := findMetrics(s)
	for _, name := range slices.Sorted(maps.Keys(metrics)) {
		p.row(literal(name), plain(metrics[name]))
	}
	p.paragraph("## Alert rules\n\nEach name links to its runbook. The rules add each alert's inhibition to its condition.")
	p.table("Alert", "Severity", "Condition", "For")
	for _, c := range alerts.Conditions() {
		if !c.NoRule {
			link := fmt.Sprintf("[%s](../alerts.md#%s)", c.Name, strings.ToLower(c.Name))
			p.row(link, c.Severity, literal(c.When), c.Wait())
		}
	}
	return nil
}
