package closing

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"testing"

	"filippo.io/age"

	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
	"qianma/vaccine/vaccinepb"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func factsOf(all ...[]byte) factIterator {
	return func(visit func([]byte) error) error {
		for _, f := range all {
			if err := visit(f); err != nil {
				return err
			}
		}
		return nil
	}
}

// Person 1's dose is withdrawn, 2's withdrawal is, and 3 is erased between two doses.
func TestTheRecipientReadsTheDosesThatStand(t *testing.T) {
	dose := func(p byte, day int32) []byte {
		return (&vaccinepb.DoseGiven{Person: vaccinepb.Person{p}, Dose: 1, Day: day, Product: "a,b", Batch: "7", Site: "s"}).AppendFact(nil)
	}
	undo := func(p byte, target []byte) []byte {
		return (&vaccinepb.Corrected{Person: vaccinepb.Person{p}, Target: vaccinepb.IDOf(target), At: 1}).AppendFact(nil)
	}
	other := func(p byte) []byte {
		return (&vaccinepb.Immunised{Vaccine: "mmr", Given: vaccinepb.DoseGiven{Person: vaccinepb.Person{p}, Day: 1, Product: "03", Site: "s"}}).AppendFact(nil)
	}
	retracted := &vaccinepb.Retracted{Correction: vaccinepb.Corrected{Person: vaccinepb.Person{2}, Target: vaccinepb.IDOf(other(2)), At: 1}}
	const day = 19000
	all := factsOf(dose(1, day), dose(2, day), dose(3, day-9), dose(3, day), undo(1, dose(1, day)), undo(2, dose(2, day)), undo(2, undo(2, dose(2, day))),
		other(1), other(2), other(3), retracted.AppendFact(nil),
		retention.Erasure{Person: retention.Person{3}, Until: (day - 5) * retention.Day}.Fact())
	id := must(age.GenerateX25519Identity()) //lint:ignore SA1019 the kind of key that users hold
	var file bytes.Buffer
	rows := must(writeDoses(&file, id.Recipient().String(), []byte("key"), all))
	plain := must(io.ReadAll(must(age.Decrypt(&file, id))))
	archive := must(zip.NewReader(bytes.NewReader(plain), int64(len(plain))))
	want := "id,person,dose,day,product,batch,site,vaccine\n"
	for _, p := range []byte{2, 3} {
		want += fmt.Sprintf("%x,%s,1,2022-01-08,\"a,b\",7,s,covid-19\n", [16]byte(vaccinepb.IDOf(dose(p, day))), identity.Person{p})
	}
	want += fmt.Sprintf("%x,%s,0,1970-01-02,03,,s,mmr\n", [16]byte(vaccinepb.IDOf(other(1))), identity.Person{1})
	if got := string(must(fs.ReadFile(archive, "doses.csv"))); got != want || rows != 3 || string(must(fs.ReadFile(archive, "person.key"))) != "key" {
		t.Errorf("%d rows:\n%swant:\n%s", rows, got, want)
	}
	if _, err := writeDoses(io.Discard, id.Recipient().String(), nil, factsOf([]byte{9<<3 | 2, 0})); err == nil {
		t.Error("a fact of a later build was left out without a word")
	}
}
