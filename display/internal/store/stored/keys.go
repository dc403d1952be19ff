package stored

import (
	"encoding/binary"

	"qianma/display/displaypb"
	"qianma/display/internal/store/keyspace"
)

// A shard has these keys:
//
//	'p' person                      -> record
//	'c' person, time, id            -> CitizenApplied, newest last
//	's' effective from, version, id -> RuleSetPublished (in shard 0 alone)
//	'h' list, kind, id              -> ListOpened, ListApproved, ListWithdrawn (in shard 0 alone)
//	'a' person, appeal, kind, id    -> Appealed, AppealAnswered
//	'w' list, telephone, kind, id   -> Lead, FollowedUp
//	'w' restriction, person, kind, id -> FollowedUp
//	'j' join                        -> its time, from version 6 of the rules
//	'd' person                      -> time, and where a list says that the person lives
//	'n' person                      -> time, and the newest Documented
//	'l' list, time, person, id      -> 1 if the row has a restriction; the home division; a 0 byte and the Statement
//
// The other tables are described by the packages that write them. A table that only one package
// uses is declared there: search for keyspace.Declare.
var (
	SpacePerson   = keyspace.Declare('p', "records of people", keyspace.Custom)
	SpaceCitizen  = keyspace.Declare('c', "applications", keyspace.PeopleOfFact)
	SpaceRuleSet  = keyspace.Declare('s', "rule sets", keyspace.Nobody)
	SpaceList     = keyspace.Declare('h', "lists", keyspace.Nobody)
	SpaceRow      = keyspace.Declare('l', "rows of lists", keyspace.Custom)
	SpaceHome     = keyspace.Declare('d', "homes", keyspace.PersonInKey)
	SpaceAppeal   = keyspace.Declare('a', "appeals", keyspace.PeopleOfFact)
	SpaceTask     = keyspace.Declare('w', "tasks", keyspace.Custom)
	SpaceNumber   = keyspace.Declare('n', "document numbers", keyspace.PersonInKey)
	SpaceRound    = keyspace.Declare('O', "testing rounds", keyspace.PeopleOfFact)
	SpaceArea     = keyspace.Declare('G', "risk areas", keyspace.Nobody)
	SpaceDisease  = keyspace.Declare('E', "diseases and outbreaks", keyspace.Nobody)
	SpaceMeasure  = keyspace.Declare('M', "measures", keyspace.Custom)
	SpaceVehicle  = keyspace.Declare('V', "vehicle passes", keyspace.PeopleOfFact)
	SpaceRequest  = keyspace.Declare('D', "details of declarations", keyspace.Custom)
	SpaceSession  = keyspace.Declare('i', "sessions", keyspace.PeopleOfFact)
	SpaceProposal = keyspace.Declare('q', "proposals", keyspace.Encrypted)

	spaceJoinTime     = keyspace.Declare('j', "times of links", keyspace.Nobody)
	spaceAppealDetail = keyspace.Declare('A', "details of appeals", keyspace.PeopleOfFact)
)

// HomeKey returns the key of the home that a list states for a person.
func HomeKey(p displaypb.Person) []byte {
	return append(append(make([]byte, 0, 1+idSize), SpaceHome), p[:]...)
}

// CitizenPrefix begins the keys of a person's applications.
func CitizenPrefix(p displaypb.Person) []byte {
	return append(append(make([]byte, 0, 1+idSize+timeSize+idSize), SpaceCitizen), p[:]...)
}

// CitizenKey returns the key of an application.
func CitizenKey(p displaypb.Person, at int64, id displaypb.ID) []byte {
	return append(binary.BigEndian.AppendUint64(CitizenPrefix(p), uint64(at)), id[:]...)
}

// RuleSetKey orders by beginning, then by version, so that a scan meets the
// sets in the order in which they come into force.
func RuleSetKey(from int64, version uint32, id displaypb.ID) []byte {
	k := append(make([]byte, 0, 29), SpaceRuleSet)
	k = binary.BigEndian.AppendUint64(k, uint64(from))
	k = binary.BigEndian.AppendUint32(k, version)
	return append(k, id[:]...)
}

// TaskKey returns the key of a lead, or of an action on a task.
func TaskKey(about displaypb.ID, f displaypb.Body, id displaypb.ID) []byte {
	return append(append(TaskPrefix(about, displaypb.PersonOf(f)), byte(f.Kind())), id[:]...)
}

// TaskPrefix begins the keys of one task.
func TaskPrefix(about displaypb.ID, p displaypb.Person) []byte {
	return append(append(append(make([]byte, 0, 50), SpaceTask), about[:]...), p[:]...)
}

// JoinTimeKey returns the key of a link's time. An erasure needs the time to spare later links.
func JoinTimeKey(join displaypb.ID) []byte { return append([]byte{spaceJoinTime}, join[:]...) }

// ProposalPrefix begins the keys of a proposal's facts.
func ProposalPrefix(proposal string) []byte {
	id := displaypb.IDOf([]byte(proposal))
	return append([]byte{SpaceProposal, 'f'}, id[:]...)
}

// ProposalContentKey returns the key of a proposal's encrypted rows.
func ProposalContentKey(made displaypb.ID) []byte {
	return append([]byte{SpaceProposal, 'c'}, made[:]...)
}
