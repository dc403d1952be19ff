package api

import (
	"reflect"
	"testing"

	"qianma/cluster/web"
)

var simpleBodies = []string{
	`{"tube":"T000000001","pool":"10","site":"gy-001","document":{"kind":"resident","number":"110101202311012176"},"sampled_at":"2022-09-05T08:00:00.000Z","channel":"id_card","operator":"o"}`,
	" {\n\t\"person\": \"p\", \"pool\": 20, \"device\": \"d\", \"division\": \"520102\", \"operator\": \"采样员\", \"sampled_at\": \"2022-09-05T08:00:00+08:00\"\r\n}\n",
	`{"document":{"kind":"passport","number":"X1","country":"FRA"},"site":"","pool":999999999}`,
}

// byLibrary is a registration without ReadSimple.
type byLibrary registration

// readsAlike fails unless ReadSimple reads what the JSON library reads, or nothing.
func readsAlike(t *testing.T, body string) (simple bool) {
	t.Helper()
	var got, want registration
	if simple = got.ReadSimple(web.SimpleJSON(body)); simple {
		if err := web.Decode([]byte(body), (*byLibrary)(&want)); err != nil {
			t.Fatalf("%q was read, and the library refuses it: %v", body, err)
		}
	}
	if !reflect.DeepEqual(got, want) {
		t.Fatalf("%q was read as %+v, want %+v", body, got, want)
	}
	return simple
}

// Goal: nobody can tell who read a registration. Method: every body that is one byte away
// from a simple one, or that lacks or repeats any stretch of it.
func TestASimpleRegistrationIsWhatTheLibraryReads(t *testing.T) {
	for _, body := range simpleBodies {
		if !readsAlike(t, body) {
			t.Errorf("%q was left to the library", body)
		}
		for at := range len(body) + 1 {
			for c := range 256 {
				head := body[:at] + string([]byte{byte(c)})
				readsAlike(t, head+body[at:])
				readsAlike(t, head+body[min(at+1, len(body)):])
			}
			for from := range len(body) + 1 {
				readsAlike(t, body[:at]+body[from:])
			}
		}
	}
}

func FuzzSimpleRegistration(f *testing.F) {
	for _, body := range simpleBodies {
		f.Add(body)
	}
	f.Add(`{"pool":"10}`)
	f.Fuzz(func(t *testing.T, body string) { readsAlike(t, body) })
}

func BenchmarkReadRegistration(b *testing.B) {
	raw := []byte(simpleBodies[0])
	read := func(into func() any) func(*testing.B) {
		return func(b *testing.B) {
			for b.Loop() {
				if err := web.Decode(raw, into()); err != nil {
					b.Fatal(err)
				}
			}
		}
	}
	b.Run("simple", read(func() any { return new(registration) }))
	b.Run("library", read(func() any { return new(byLibrary) }))
}
