package datapolicy

import (
	"qianma/cluster/machine"
	"qianma/cluster/retention"
)

// AuditDays returns how many days the audit logs are kept if the province closes at the given time: the longest
// period among the policies in effect, and at least the legal minimum. r must read shard 0.
func AuditDays(r machine.Reader, at int64) (days int) {
	for _, l := range retention.Limits {
		if l.Class == retention.Audit {
			days = l.MinDays
		}
	}
	for _, p := range policiesOf(r).counting(at) {
		days = max(days, periodsOf(p.PolicyPublished)[retention.Audit])
	}
	return days
}
