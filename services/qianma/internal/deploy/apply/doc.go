// Package apply puts a province on several hosts as province.yaml says, and changes it
// when the file changes: `qianma plan` and `qianma apply`.
//
// apply validates the whole file before it changes anything, and does what plan shows. An interrupted
// run can be repeated, because every step inspects the hosts instead of keeping its own record. apply
// never removes a process that a raft group needs for its quorum. It changes one process at a time,
// and waits until that process serves again. Shards also move one at a time: shards.go plans the
// moves, and move.go executes them.
//
// Hosts are reached through their supervisors. A host without one is installed over
// ssh, or by whoever runs install.sh of its folder there.
//
// # Validation
//
// Before it changes anything, `apply` checks the file, every group's quorum, the hosts' clocks and the SSH
// logins. `plan` makes the same checks without logging in. Removing a host or process needs a confirmation
// or `--yes`.
//
// The file may use YAML anchors and merge keys. It is refused if it has:
//
//   - an even number of voting displays, or exactly two hosts of nucleic or vaccine, at a carrier;
//   - a carrier with no display that serves the office;
//   - a duplicate address, or a rack shared by both carriers;
//   - a URL in `names`, no address in `nats` or `etcd`, or fewer `shards` than the province has;
//   - an unknown field, a second YAML document, or a system folder such as `/var/lib` as `folder`.
//
// A host's `address` may be a DNS name, which is resolved at each run. A changed IP address means a new
// machine: the old machine is stopped, and the new machine takes over its process names. `qianma replace`
// uses the package that was applied last.
//
// `apply --folders` does not compare keys with the hosts, so each host also checks the files that it receives. The
// host refuses them if a key that it uses is missing, or if they would rename one of its processes, which would then
// start without its data.
//
// # A plan in JSON
//
// With `-o json`, `plan` and `apply` print `province`, `changed`, `changes` and `notes`. Each change has `kind`,
// `sign`, `hosts` and `what`, and `confirm` if it needs a confirmation. The kinds are:
//
//   - `host`: a host is added, changed or removed.
//   - `shard`: a shard moves, or gets another preferred leader.
//   - `setting`: a setting changes. The entry also has `setting`, `from` and `to`.
//   - `package`: hosts get the package from `--package`.
//   - `delivery`: a host's files change, for example after a certificate renewal.
//   - `start`: stopped or drained processes will start. This needs a confirmation.
//   - `restart`: processes restart one at a time. After an address change, processes that started before that host
//     was added are skipped.
//   - `failing`: a process is in backoff, held or paused, or a shard is moving. `apply` waits for it.
//   - `silent`: a supervisor is unreachable. The plan uses the folder last written for that host.
//
// # Packages and hosts
//
//   - A host with the `.tar.gz` refuses a `.deb` or `.rpm` until you remove `/usr/local/bin/qianma` and
//     `/usr/local/lib/qianma`. A host with either package refuses the `.tar.gz`.
//   - A host receives only its own certificates, and the secrets that its processes read.
//   - A removed host that was reachable starts nothing at its next boot.
//
// # Moving shards
//
// Shards are placed on a subset of hosts in deployments with at least three hosts at a carrier, and never
// under `qianma up`. Vaccine and display have one shard by default. Shards with a dead replica move first.
// The plan warns about a rack that holds a shard's majority, and about hosts without shards. Without a
// proxy, a browser starts using a new host the second time that it opens its page.
//
//   - A departing host is dead: its shards are copied from their other replicas.
//   - A host with shards gets another name or carrier: refused. Remove the host, and add it in a second
//     `apply`.
//   - A carrier's only replica is removed or replaced, and shards are not placed: the replica refuses
//     writes, and stops when the other carrier has all its facts. If it is stopped or cannot replicate,
//     `apply` fails with `quorum_at_risk`. `--lost` abandons an unreachable replica. If `apply` is killed,
//     writes resume within 90 seconds.
//   - That replica is a display with non-voting followers: the followers restart empty. You cannot make one
//     of them a voter in the same `apply`.
//   - The only replicas of both carriers are removed together: refused with `quorum_at_risk`. Change one
//     carrier at a time.
//   - `apply --folders` drops a carrier's only replica, or `apply` drops replicas that it never saw
//     running: a warning. Codes may lack that replica's newest writes until the next `apply` fetches them.
//     If the machine is off or reinstalled by then, repeat the last uploads. Its stores are not deleted.
//
// With placed shards, `status`, `doctor`, `verify`, `recover`, `drain`, `upgrade` and drills work shard by
// shard:
//
//   - `qianma status -o json` lists each shard's voters, leader and moves in `groups`. `stop` names the
//     shards that it left without a quorum.
//   - Hosts that share no raft group can be drained together.
//   - `backup` and `upload undo` fail if a shard has no complete, reachable replica at either carrier.
//   - A drill can target a shard, as in `leader(SUBSYSTEM/3@unicom)`.
//   - `qianma member remove`, and drills that remove a member, are refused.
//
// Without placed shards, `qianma member add NAME` makes a process a voter once it has caught up. `qianma
// member remove NAME` removes its vote and leaves it running. A process with a replaced disk needs neither
// command.
//
// The planner also spreads the preferred leaders over the hosts.
//
// # What stays on a disk
//
// `apply` deletes a removed process's stores, grants, day keys and gate lookups. The process's name is
// never reused. In these cases the stores stay, `apply` names their folder, and no erasure or expiry
// reaches them:
//
//   - The host is unreachable.
//   - The host gets another address or folder, which could be the same disk.
//   - The stores may be the last copy: the carrier has no other ready voter of that subsystem, facts are
//     missing, or you passed `--lost`.
//
// # Tests of deployment
//
//   - `make six-hosts`, as root: deploys to six network namespaces. Replaces a host and the CA, upgrades,
//     rolls back, loses hosts and carriers, and restores.
//   - `make moves`: grows from three hosts to six and back, killing a process at each move. Also removes
//     sole replicas and voting displays.
//
// Both read back every acknowledged write, and report the longest pause in uploads. `QIANMA_RATE` sets the
// load, 100 a second by default.
package apply
