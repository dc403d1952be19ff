package rules

import (
	"encoding/binary"

	"qianma/cluster/machine"
)

// Every key begins with one byte that identifies its table.
//
//	h tube                  head: every fact of the tube but its registrations
//	m len tube person       member: voided revision, the winning registration
//	                        without the tube and the person that it begins with
//	r tube                  roster: all members, replacing their separate rows (roster.go)
//	o len tube ^sampled person revision
//	                        a registration of a label that was used many times, or a nameless one (overflow.go)
//	f len tube ^sampled person revision
//	                        a registration that a fact has recalled (recall.go)
//	x box                   box: how many tubes, and its receptions
//	b len box tube          tube of a box (no value)
//	s site                  the latest opening
//	w sampled tube          worklist: registrations without result (no value)
//	u reported tube         worklist: results without registration (no value)
//	p packed tube           worklist: packed but not received (no value)
//	c tube                  worklist: conflicts, with their kinds as bits
//	t taken tube            worklist: positives retracted by one person (no value)
//	i tube                  the worklist entries of a label's uses (index.go)
//	l len site day tube     a site's tubes of a day (no value)
//	q id                    proposal: its facts, as in a head
//	a proposed id           proposals that are undecided or contested (no value)
//	y len maker -proposed id
//	                        proposals by their proposer, newest first (no value)
//	k len tube proposed id  contested proposals of a tube (no value)
//	z key                   facts that lost their slot in row h, r, x or q to a fact of another day (shadow.go)
//	P len tube person sampled outlives revision tag
//	                        a swab's encrypted document, name and telephone (particulars.go)
//	A                       appointments (package booking)
//	D, F, M, N, R           other diseases (package findings)
//	~                       votes and erasures (package retention)
const (
	tableHead     = 'h'
	tableMember   = 'm'
	tableRoster   = 'r'
	tableOverflow = 'o'
	tableRecalled = 'f'
	tableBox      = 'x'
	tableInBox    = 'b'
	tableSite     = 's'
	tableShadowed = 'z'

	tableWaiting      = 'w'
	tableUnregistered = 'u'
	tablePacked       = 'p'
	tableConflict     = 'c'
	tableTakenBack    = 't'
	tableByUse        = 'i'
	tableSiteTubes    = 'l'

	tableProposal  = 'q'
	tableUndecided = 'a'
	tableByMaker   = 'y'
	tableContested = 'k'

	tableParticulars = 'P'
)

func idKey(dst []byte, table byte, id []byte) []byte {
	return append(append(dst[:0], table), id...)
}

// pairKey builds a two-part key that supports prefix scans on the first part.
func pairKey(dst []byte, table byte, first, second []byte) []byte {
	dst = append(dst[:0], table, byte(len(first)))
	return append(append(dst, first...), second...)
}

// timeKey sorts by time, then by tube.
func timeKey(dst []byte, table byte, ms int64, tube []byte) []byte {
	return appendPlace(append(dst[:0], table), ms, tube)
}

// appendPlace appends the suffix of a list's key: a sortable time and a name.
func appendPlace(dst []byte, ms int64, name []byte) []byte {
	return append(binary.BigEndian.AppendUint64(dst, uint64(ms)^1<<63), name...)
}

// prefixEnd returns the exclusive upper bound of the keys that begin with prefix.
func prefixEnd(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

// ShardOf returns the shard that owns a tube or a site.
func ShardOf(id []byte, shards int) int { return machine.ShardOfName(id, shards) }
