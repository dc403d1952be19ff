package approvals

// New returns a Service. The caller must run its Job.
func New(c Config) *Service {
	s := &Service{Acts: AuditLog{Preview: c.Preview, Lists: c.Lists, Logger: c.Logger}, cfg: c}
	s.sources = []proposalSource{listSource{s}, factSource{s}}
	return s
}
