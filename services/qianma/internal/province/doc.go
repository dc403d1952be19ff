// Package province defines a province's data directory, assigns its ports, creates its secrets and
// certificates, and lets a command find its endpoints.
//
//	data/
//	  province.json   how it was made: shards, backbones, links
//	  topology.json   every process and its addresses
//	  endpoints.json  the public HTTP APIs, for commands and scripts
//	  ca/ secrets/    the authority; person.key, contact.key, token keys
//	  logs/           one log for each process, and the supervisor's
//	  control.sock    the supervisor, while it runs
//	  unicom/unicom-nucleic-1/   one directory for each process: config.json, tls/, its state
//
// A carrier's directory can be deleted and recreated without affecting the rest, because everything
// that must outlive it is stored outside it.
//
// Two provinces on one machine never share a port. Files are written atomically, and creating something
// that already exists changes nothing. The package starts no process.
//
// Renewal skips the certificate of an external NATS or etcd server if its files have left the folder in which they
// were issued. Issue that certificate again.
package province
