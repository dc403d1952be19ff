package closing

import (
	"archive/zip"
	"cmp"
	"encoding/csv"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"filippo.io/age"

	"qianma/cluster/problem"
	"qianma/cluster/retention"
	"qianma/internal/domain/identity"
	"qianma/vaccine/schedule"
	"qianma/vaccine/vaccinepb"
)

func recipientOf(key string) (age.Recipient, error) {
	//lint:ignore SA1019 organisations hold X25519 keys
	all, err := age.ParseRecipients(strings.NewReader(key))
	if err != nil || len(all) != 1 { // do not wrap err: it quotes the input, which may be a private key
		return nil, problem.New(problem.Invalid, "the key for the doses is no recipient of age", "order it with what age-keygen -y KEY-FILE prints: age1…")
	}
	return all[0], nil
}

// factIterator iterates over every fact of the vaccine subsystem. It may be called more than once.
type factIterator func(visit func(fact []byte) error) error

// writeDoses writes an encrypted ZIP archive. Doses have only pseudonyms, so the archive includes person.key.
func writeDoses(w io.Writer, recipient string, personKey []byte, all factIterator) (rows int, err error) {
	to, err := recipientOf(recipient)
	if err != nil {
		return 0, err
	}
	encrypted, err := age.Encrypt(w, to)
	if err != nil {
		return 0, err
	}
	archive := zip.NewWriter(encrypted)
	file, err := archive.Create("person.key")
	if err == nil {
		_, err = file.Write(personKey)
	}
	if err == nil {
		file, err = archive.Create("doses.csv")
	}
	if err == nil {
		rows, err = writeTable(csv.NewWriter(file), all)
	}
	if err != nil {
		return 0, err // an archive that is not closed cannot be decrypted
	}
	return rows, errors.Join(archive.Close(), encrypted.Close())
}

// writeTable reads the facts twice, so that only corrections and erasures are held in memory.
func writeTable(table *csv.Writer, all factIterator) (rows int, err error) {
	a := amendments{map[vaccinepb.Person][]vaccinepb.Record{}, map[vaccinepb.Person]int64{}}
	if err := all(a.add); err != nil {
		return 0, err
	}
	if err := table.Write([]string{"id", "person", "dose", "day", "product", "batch", "site", "vaccine"}); err != nil {
		return 0, err
	}
	err = all(func(raw []byte) error {
		if retention.Is(raw) {
			return nil
		}
		f, err := vaccinepb.Decode(raw)
		r := vaccinepb.Record{ID: vaccinepb.IDOf(raw), Fact: f}
		if err != nil || f.Given() == nil || !a.isInEffect(r) {
			return err
		}
		rows++
		d := f.Given()
		day := time.UnixMilli(int64(d.Day) * retention.Day).UTC().Format(time.DateOnly)
		return table.Write([]string{hex.EncodeToString(r.ID[:]), identity.Person(d.Person).String(), fmt.Sprint(d.Dose), day, d.Product, d.Batch, d.Site, cmp.Or(f.Immunised.Vaccine, schedule.Covid)})
	})
	table.Flush()
	return rows, errors.Join(err, table.Error())
}

// amendments are the corrections and erasures that can void doses.
type amendments struct {
	corrections map[vaccinepb.Person][]vaccinepb.Record
	erasedUntil map[vaccinepb.Person]int64
}

func (a amendments) add(raw []byte) error {
	if retention.Is(raw) {
		if e, ok := retention.DecodeErasure(raw); ok {
			a.erasedUntil[e.Person] = max(a.erasedUntil[e.Person], e.Until)
		}
		return nil
	}
	f, err := vaccinepb.Decode(raw)
	if err == nil && f.Correction() != nil {
		a.corrections[f.PersonOf()] = append(a.corrections[f.PersonOf()], vaccinepb.Record{ID: vaccinepb.IDOf(raw), Fact: f})
	}
	return err
}

func (a amendments) isInEffect(dose vaccinepb.Record) bool {
	p := dose.Fact.PersonOf()
	records := append(slices.Clip(a.corrections[p]), dose)
	if dose.Fact.Time() <= a.erasedUntil[p] {
		return false
	}
	if dose.Fact.IsCovid() {
		return vaccinepb.HistoryOf(records).Count > 0
	}
	return vaccinepb.ImmunisationsOf(records).Doses[0].State == vaccinepb.Counts
}
