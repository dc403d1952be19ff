package main

import (
	"strings"
	"testing"
	"testing/fstest"
)

func TestLinkedCommentsBecomePages(t *testing.T) {
	const doc = "// Package task lists\n// <tasks>.\n//\n// Start reading at task.go.\n//\n// # Actions\n//\n//   - `a<b`: one\n//     line (task.go, task_two.go).\n//\n// Example:\n//\n//\t08:00  open\npackage task"
	s, err := loadSource(fstest.MapFS{
		"docs/office/pages.md":         {Data: []byte("[rules](../reference/rules/display-task.md#actions)")},
		"display/internal/task/doc.go": {Data: []byte(doc)},
		"display/unlinked/doc.go":      {Data: []byte(doc)},
	})
	if err != nil {
		t.Fatal(err)
	}
	pages, err := rulesPages(s)
	if err != nil || len(pages) != 2 {
		t.Fatalf("got %v, %v; want a page and the index", pages, err)
	}
	for name, want := range map[string]string{
		"README.md":       "- [display / task](display-task.md)\n",
		"display-task.md": "This part of Qianma lists &lt;tasks>.\n\n## Actions\n\n- `a<b`: one line.\n\nExample:\n\n```text\n08:00  open\n```\n",
	} {
		if got := pages[name].String(); !strings.HasSuffix(got, want) {
			t.Errorf("%s is\n%s\nand does not end with\n%s", name, got, want)
		}
	}
}
