package node

import (
	"crypto/x509"
	"maps"

	"qianma/cluster/catalog"
	"qianma/cluster/checksum"
	"qianma/cluster/clock"
	"qianma/cluster/member"
	"qianma/cluster/pki"
	"qianma/cluster/replica"
	"qianma/cluster/rpc"
	"qianma/cluster/topology"
)

// backbones may ask other processes only for the time.
var backbones = catalog.OfKind(catalog.Transport)

// Callers says who may call the methods of every process and of every replica. The followers of a
// replica's facts may read them. The other methods are for the members of its group, and for the
// operator, who calls with the certificate of one of them.
var Callers = map[string]rpc.Callers{
	clock.Method:           {Every: true},
	"gossip.access.Push":   {Every: true, Not: backbones},
	"gossip.access.Pull":   {Every: true, Not: backbones},
	methodWitness:          {Kin: true},
	methodAuditHorizon:     {Kin: true},
	methodCopy:             {Kin: true},
	methodSearch:           {Every: true, Not: backbones},
	methodHorizons:         {Every: true},
	methodVotes:            {Subsystems: catalog.OfKind(catalog.Raft)},
	methodExpireBrief:      {Subsystems: catalog.OfKind(catalog.Raft)},
	methodGuardian:         {Subsystems: catalog.OfKind(catalog.Raft)},
	methodHistory:          {Subsystems: catalog.OfKind(catalog.Raft)},
	methodBriefOf:          {Subsystems: []string{catalog.Governor}},
	methodReaders:          {Subsystems: []string{catalog.Governor}},
	methodShared:           {Subsystems: []string{catalog.Governor}},
	methodMarks:            {Kin: true},
	"replica.propose":      {Members: true},
	"replica.readindex":    {Members: true},
	"replica.peers":        {Members: true},
	"replica.hello":        {Kin: true}, // a leader asks the other carriers which rules they know
	"replica.replace":      {Members: true},
	"replica.member":       {Members: true},
	"replica.offer":        {Members: true},
	"replica.view":         {Members: true},
	"replica.fetch":        {Members: true},
	"replica.return":       {Members: true},
	"replica.await":        {Members: true},
	"replica.tell":         {Members: true},
	"replica.relay":        {Members: true},
	"replica.release":      {Members: true},
	"replica.finish":       {Members: true},
	"replica.doubt":        {Members: true},
	replica.MethodCatalog:  {Kin: true, Subsystems: catalog.OfKind(catalog.ReadModel)},
	replica.MethodBlocks:   {Kin: true, Subsystems: catalog.OfKind(catalog.ReadModel)},
	checksum.MethodPin:     {Members: true},
	checksum.MethodSum:     {Members: true},
	member.MethodHolding:   {Members: true},
	member.MethodHandOver:  {Members: true},
	member.MethodLostLog:   {Members: true},
	member.MethodSeal:      {Members: true},
	member.MethodList:      {Members: true},
	member.MethodChange:    {Members: true},
	member.MethodFinish:    {Members: true},
	member.MethodLoss:      {Members: true},
	member.MethodRecover:   {Members: true},
	member.MethodCompacted: {Members: true},
	member.MethodRead:      {Members: true},
	member.MethodRetention: {Members: true},
	member.MethodPause:     {Members: true},
	member.MethodErase:     {Members: true},
	member.MethodRestore:   {Members: true},
	member.MethodExpect:    {Members: true},
}

// callersOf returns Callers for one subsystem. Of the other subsystems, only its followers may read
// its facts.
func callersOf(subsystem string) map[string]rpc.Callers {
	table := maps.Clone(Callers)
	if catalog.Of(subsystem).Kind == catalog.Raft {
		readers := rpc.Callers{Kin: true, Subsystems: catalog.Followers(subsystem)}
		table[replica.MethodCatalog], table[replica.MethodBlocks] = readers, readers
	}
	return table
}

// who returns a function that finds the process that a certificate names.
func who(t *topology.Topology) func(name string) (rpc.Caller, bool) {
	return func(name string) (rpc.Caller, bool) {
		carrier, subsystem, ok := t.Belongs(name)
		return rpc.Caller{Carrier: carrier, Subsystem: subsystem}, ok
	}
}

func (b *Base) who(name string) (rpc.Caller, bool) { return who(b.Current())(name) }

// admits lets every process of the province make RPCs, but only members of this group open raft
// connections.
func (b *Base) admits(cert *x509.Certificate, group string) bool {
	name := pki.ProcessOf(cert)
	from, ok := b.who(name)
	return ok && !b.Current().IsReplaced(name, cert) && (group == "" || from == b.caller())
}

func (b *Base) caller() rpc.Caller {
	return rpc.Caller{Carrier: b.Config.Carrier, Subsystem: b.Config.Subsystem}
}
