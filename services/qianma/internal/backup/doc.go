// Package backup copies a province to a folder or a bucket while it runs, and puts
// it back: `qianma backup` and `qianma restore`.
//
// Facts never change and carry a running digest, so a backup after the first copies
// only what is new, and reading one through proves that it is whole and the same as
// the replicas held. Restoring hands facts to groups that work, as another carrier
// would: what they hold already is a repeat, and nothing is overwritten.
//
//	folder/
//	  20260102T150405Z.json   one backup: how far it reaches, and which pieces it is of
//	  pieces/SHA256           facts, secrets, settings, grants or audit entries, compressed (zstd) and encrypted (age)
//
// Where a province forgets, a backup copies anew the pieces of which a sweep has left less
// (chain.go, compacted.go), and removes the backups that still hold more (outdated.go). A restore
// applies the newest erasures first (erasures.go).
//
// It refuses a folder of another province, pieces that are missing or changed, and a
// province with another person key: nobody's results would be found there. See
// docs/operate/backup.md for what a backup leaves out.
//
// # Taking a backup
//
// A backup consists of encrypted "chunks" and a `.json` manifest. The manifest is written last, so an
// interrupted backup does not count. Each backup checks the names and sizes of earlier chunks, and the
// contents of chunks written since the previous backup began.
//
//   - `--recipient age1…` encrypts to a key that you hold elsewhere. With several recipients, any one key
//     opens the backup. For the timer, add `VERIFY_FLAGS=--key FILE`.
//   - Key files may hold several keys. When the recipients change, everything is copied again.
//   - A missing or truncated chunk is copied again. If the province lacks its facts too, the backup fails.
//   - If the province has lost facts, grants or revocations, the previous backup's are kept, so the timer
//     can safely run before a restore. If the province was rolled back, newer grants may survive only in
//     earlier backups.
//   - If a carrier is unreachable, the backup holds what reached the other carrier. An unreachable host
//     keeps its previous audit logs. If no supervisor responds, the facts are copied and the command fails.
//   - A folder refuses another province, a contradictory history, and a data directory that lacks a key in
//     use. During an unfinished restore, a folder without the restored facts is refused.
//   - Every backup also writes its metric to `metrics/` in the data directory.
//
// `--keep N` keeps the newest N complete backups. It also keeps the last backup under each earlier key, and
// the last backup with an audit log that later backups lack, until you delete their manifests. It removes
// nothing while a host does not report its keys, while the hosts' processes, `provider.json` or `https.pem`
// differ from the directory's, or while facts named in `held/` are missing.
//
// A backup has the applied settings: name, access mode, division, shards, host names, proxies, tracing and process
// names. It lacks the flags `--nats`, `--etcd`, `--host`, `--netns`, `--links` and `--insecure`. It lacks idempotency
// keys too, so a row that is retried after a restore is a duplicate. Audit logs come with their witness records, and
// a log that was lost since an earlier backup is carried forward.
//
// # S3
//
// Only the scheme `s3://` is accepted. Servers without ListObjectsV2 work too. Chunks are sent whole with
// `Content-MD5`, as Object Lock and OSS require, and each transfer must finish in 15 minutes. `--keep`
// leaves chunks younger than a day, which could belong to a running backup. The server can see sizes, fact
// counts and deletion times.
//
// # Deleting from backups
//
// Backups follow sweeps once the province has a retention policy, an erasure, a peer, a vehicle pass,
// places or appointments.
//
//   - A chunk is rewritten, and merged with small neighbours, when any process has deleted facts in its
//     range. This needs no private key. Deleted facts return to a chunk only if it is damaged or the keys
//     change.
//   - Backups from before a sweep are removed five days after the last of them, under any key. Days are
//     counted by the carriers' retention votes. The new chunks are read back first.
//   - Without a policy, this happens only in the 14 days after an erasure, or after a later preservation
//     order starts or ends. Otherwise expired bookings and arrivals stay until `--keep` removes their
//     backups.
//   - Audit logs lose their expired segments. The log of a removed process goes whole when its last entry
//     expires.
//   - For a block that has lost facts, `--verify` proves its position and that it is unchanged since it was
//     copied. Its running digest cannot be checked.
//
// # Restoring
//
//   - A restore first applies the erasures of the folder's newest backup. If they are unreadable, it stops;
//     `--skip-unread-erasures` continues with the readable erasures. A damaged manifest is skipped with a
//     warning.
//   - Restoring display pauses all expiry, unless the province has a policy newer than the backup. So does
//     a backup that could not read the retention votes. Where only swabs' details and bookings expire, the
//     pause ends by itself. Any other province without a policy publishes `{"days":{}}` to resume.
//     While expiry is paused, approved erasures continue, and new erasures are refused.
//   - Flags and `province.yaml` override the backup's settings. A host that kept its name and disk keeps
//     its data.
//   - The second `restore` refuses a backup older than the first used. Start again in a new directory.
//   - Until the restore ends, the province is unhealthy, and phones are told to retry. `restored.json`
//     tells each process how many facts to expect.
//   - A delivery carries at most 48 MiB of `restored/`. Before `apply`, move larger audit logs from
//     `restored/audit/PROCESS` to the same path in the host's folder, owned by the service user.
//   - An audit log with no process goes to `audit-archive/`. It is verified and backed up there, but not
//     searched.
//   - The three days that were open for booking take no more bookings.
//   - To resend files from a watched folder, move them back out of `done/`.
//   - If you restore an older backup to undo a sweep, start a new backup folder. Backups in the old folder
//     would lack the recovered facts.
//
// When you restore into a running province:
//
//   - Facts that it has deleted stay deleted. Restored facts that have expired go with the next sweep.
//   - The restore fails if the province has different facts under the backup's event IDs, refuses its
//     grants, or lacks one of its keys. Secrets are compared but never replaced.
//   - After a loss of all disks, granted tokens get 503 until the restore begins. Green codes return once
//     the backup's facts are loaded, even if newer facts were lost.
package backup
