package backbone

import (
	"github.com/nats-io/nats-server/v2/server"

	"qianma/cluster/broker"
	"qianma/cluster/catalog"
	"qianma/cluster/pki"
	"qianma/cluster/topology"
)

// callers authorises connections to the NATS server, by certificate. A process publishes the facts
// of its own subsystem and reads the facts that it follows; it neither changes nor deletes a
// stream. A certificate for a server that is not ours opens nothing.
type callers struct {
	province *topology.Topology
	carrier  string // this server's
}

// Check implements server.Authentication.
func (a *callers) Check(c server.ClientAuthentication) bool {
	proven := c.GetTLSConnectionState()
	if proven == nil {
		return c.Kind() == server.CLIENT // only this process connects without TLS: over no wire
	}
	name := pki.PeerName(*proven)
	carrier, subsystem, ok := a.province.Belongs(name)
	if !ok {
		return false
	}
	if c.Kind() == server.LEAF {
		return subsystem == "backbone" && carrier != a.carrier
	}
	if carrier != a.carrier {
		return false
	}
	if subsystem == "backbone" { // it keeps the streams
		return true
	}
	c.RegisterUser(&server.User{Username: name, Permissions: a.rights(name, subsystem)})
	return true
}

// rights are the subjects of a process.
func (a *callers) rights(name, subsystem string) *server.Permissions {
	may := []string{"fact." + a.carrier + "." + subsystem + ".*", "$JS.API.INFO", "$JS.API.STREAM.INFO.*",
		"$JS.API.CONSUMER.INFO.*.*", "$JS.API.CONSUMER.MSG.NEXT.*.*", "$JS.API.STREAM.CREATE." + broker.Out(a.carrier)}
	for _, other := range a.province.Others(a.carrier) {
		may = append(may, "$JS.API.STREAM.CREATE."+broker.In(other))
	}
	for _, s := range append([]string{subsystem}, catalog.Of(subsystem).Follows...) {
		may = append(may, "$JS.API.DIRECT.GET.*.fact.*."+s+".*", "$JS.API.CONSUMER.CREATE.*.*.fact.*."+s+".*")
	}
	return &server.Permissions{
		Publish: &server.SubjectPermission{Allow: may},
		// Releases before this one are answered in the inbox that all share.
		Subscribe: &server.SubjectPermission{Allow: []string{"_INBOX.>", broker.Inbox(name) + ".>"}},
	}
}
