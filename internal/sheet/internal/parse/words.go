package parse

import (
	_ "embed"
	"encoding/json"
	"time"

	"qianma/internal/sheet/internal/celltext"
	"qianma/internal/sheet/internal/reject"
)

// Choice returns a parser for a field with a fixed set of terms. unclear maps each familiar but ambiguous word to the reason
// for rejecting it.
func Choice(terms map[string][]string, unclear map[string]string, known string) func(string, *time.Location) (string, error) {
	meaning := map[string]string{}
	for term, words := range terms {
		meaning[celltext.WordKey(term)] = term
		for _, w := range words {
			meaning[celltext.WordKey(w)] = term
		}
	}
	return func(s string, _ *time.Location) (string, error) {
		if term, ok := meaning[s]; ok {
			return term, nil
		}
		key := celltext.WordKey(s)
		if term, ok := meaning[key]; ok {
			return term, nil
		}
		if why, ok := unclear[key]; ok {
			return "", reject.Invalid(why, "write "+known)
		}
		return "", reject.Invalid("this word is not one that is known here", "write "+known)
	}
}

var channel = Choice(channels, nil, "扫码, 身份证, 手工 or 离线")

var channels = ValueWords["channel"]

//go:embed words.json
var wordsFile []byte

// ValueWords has, for each type with a fixed set of terms, the words that mean each term.
var ValueWords = func() (types map[string]map[string][]string) {
	if err := json.Unmarshal(wordsFile, &types); err != nil {
		panic("words.json: " + err.Error())
	}
	return types
}()
