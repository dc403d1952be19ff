package compare

import (
	_ "embed"
	"regexp"
	"strings"
)

//go:embed reworded.txt
var rewordedList string

// reworded turns a message of the last release into today's wording. Any other change of a message is still a difference.
var reworded = func() *strings.Replacer {
	var pairs []string
	for _, match := range regexp.MustCompile(`(?m)^"(.+)" => "(.+)"$`).FindAllStringSubmatch(rewordedList, -1) {
		pairs = append(pairs, match[1], match[2])
	}
	return strings.NewReplacer(pairs...)
}()

// sameText reports whether two texts differ at most by listed rewordings, and by the zone that
// messages now print after a time.
func sameText(was, is string) bool {
	if was == is {
		return true
	}
	want := reworded.Replace(was)
	return want == is || want == strings.ReplaceAll(is, " +08:00", "")
}
