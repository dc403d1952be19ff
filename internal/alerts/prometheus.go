package alerts

// PrometheusOnly names the alerts of alerts.yaml that neither a process nor `qianma alerts` can evaluate.
// They need the metrics of several processes, of the probe or of backups.
var PrometheusOnly = []string{
	"QianmaNoCodes", "QianmaCodesFail", "QianmaCodesSlow", "QianmaResultsLate", "QianmaProxyRefuses", "QianmaProbeFails", "QianmaProbeStale",
	"QianmaProxyCertificate", "QianmaBackupOld", "QianmaBackupUnverified", "QianmaBackupUnknown", "QianmaNoTargets",
}
