package rules

import (
	"time"
	"unicode/utf8"

	"qianma/nucleic/nucleicpb"
)

// Limits on API input.
const (
	// Ahead is how far in the future a stated time may lie: clocks differ.
	Ahead = 10 * time.Minute

	MaxTube     = 32   // bytes of a tube's code
	MaxID       = 64   // bytes of a site, lab, box, operator, device, method
	MaxName     = 128  // characters of a site's name
	MaxReason   = 500  // characters of a correction's reason
	MaxRevision = 1000 // of a result or a registration

	// MaxMembers limits the people ever registered in one use of a tube, and MaxTubeFacts its stored facts other
	// than registrations, so that every tube is cheap to read. A barcode with MaxLabelFacts such facts over all
	// its uses accepts no more swabs. MaxBox limits the tubes in a box.
	MaxLabelFacts = 4000
	MaxMembers    = 64
	MaxTubeFacts  = 64
	MaxBox        = 1000
)

// Epoch is the earliest time a fact may state. The disease was unknown before then, so an earlier time is a typo.
var Epoch = time.Date(2019, 12, 1, 0, 0, 0, 0, time.UTC).UnixMilli()

// Check validates a command without reading stored state; at is the current time in Unix nanoseconds. It returns
// the code of the first error, or "". The API calls it to reject early, and Decide calls it so that no command
// bypasses it.
func Check(f *nucleicpb.Fact, at int64) string {
	c := checker{now: at / int64(time.Millisecond)}
	switch f.Kind {
	case nucleicpb.KindSiteOpened:
		c.site(&f.SiteOpened)
	case nucleicpb.KindTubeOpened:
		c.tubeOpened(&f.TubeOpened)
	case nucleicpb.KindRegistered:
		c.registered(&f.Registered)
	case nucleicpb.KindTubeSealed:
		c.tubeSealed(&f.TubeSealed)
	case nucleicpb.KindBoxed:
		c.boxed(&f.Boxed)
	case nucleicpb.KindLabReceived:
		c.labReceived(&f.LabReceived)
	case nucleicpb.KindResulted, nucleicpb.KindAmended:
		c.need((f.Kind == nucleicpb.KindResulted) == (f.Result().Status == nucleicpb.StatusFinal), InvalidStatus)
		c.resulted(f.Result())
	case nucleicpb.KindCorrected:
		c.corrected(&f.Corrected)
	case nucleicpb.KindDecided:
		c.decided(&f.Decided)
	case nucleicpb.KindFound:
		c.found(&f.Found)
	case nucleicpb.KindSampled:
		c.sampled(&f.Sampled)
	default:
		return Malformed
	}
	return c.code
}

// CheckRegistered is Check for a registration that is not wrapped in a Fact.
func CheckRegistered(m *nucleicpb.Registered, at int64) string {
	c := checker{now: at / int64(time.Millisecond)}
	c.registered(m)
	return c.code
}

// CheckResulted is Check for a result that is not wrapped in a Fact.
func CheckResulted(m *nucleicpb.Resulted, at int64) string {
	c := checker{now: at / int64(time.Millisecond)}
	c.resulted(m)
	return c.code
}

// checker records the first validation error.
type checker struct {
	now  int64
	code string
}

func (c *checker) need(ok bool, code string) {
	if !ok && c.code == "" {
		c.code = code
	}
}

func (c *checker) tube(p []byte) { c.need(validTube(p), InvalidTube) }

// id checks a required identifier, which must be short and printable.
func (c *checker) id(p []byte, code string) { c.need(len(p) > 0 && validText(p, MaxID), code) }

func (c *checker) optional(p []byte, limit int, code string) { c.need(validText(p, limit), code) }

// when checks a required time.
func (c *checker) when(ms int64) {
	c.need(ms != 0, TimeMissing)
	c.maybeWhen(ms)
}

func (c *checker) maybeWhen(ms int64) {
	c.need(ms == 0 || ms >= Epoch, TimeTooOld)
	c.need(ms <= c.now+Ahead.Milliseconds(), TimeInFuture)
}

func (c *checker) site(m *nucleicpb.SiteOpened) {
	c.id(m.Site, InvalidSite)
	c.need(validWords(m.Name, MaxName), InvalidName)
	c.need(validDivision(m.Division), InvalidDivision)
	c.optional(m.Operator, MaxID, InvalidOperator)
	c.when(m.OpenedAt)
}

func (c *checker) tubeOpened(m *nucleicpb.TubeOpened) {
	c.tube(m.Tube)
	c.need(len(m.From) == 0, PoolOfPools)
	c.need(m.Pool.Known(), InvalidPool)
	c.optional(m.Site, MaxID, InvalidSite)
	c.optional(m.Operator, MaxID, InvalidOperator)
	c.when(m.OpenedAt)
}

func (c *checker) registered(m *nucleicpb.Registered) {
	c.tube(m.Tube)
	c.need(validPerson(m.Person), InvalidPerson)
	c.need(m.Pool.Known(), InvalidPool)
	c.id(m.Site, InvalidSite)
	c.need(m.SampledAt != 0, TimeMissing)
	c.need(m.SampledAt >= Epoch, SampledTooOld)
	c.need(m.SampledAt <= c.now+Ahead.Milliseconds(), SampledInFuture)
	c.need(m.Channel >= nucleicpb.ChannelUnknown && m.Channel <= nucleicpb.ChannelOffline, InvalidChannel)
	c.optional(m.Operator, MaxID, InvalidOperator)
	c.optional(m.Device, MaxID, InvalidDevice)
	c.need(validDivision(m.Division), InvalidDivision)
	c.need(m.Revision <= MaxRevision, InvalidRevision)
}

func (c *checker) tubeSealed(m *nucleicpb.TubeSealed) {
	c.tube(m.Tube)
	c.optional(m.Operator, MaxID, InvalidOperator)
	c.need(m.Count <= MaxMembers, InvalidCount)
	c.when(m.SealedAt)
}

func (c *checker) boxed(m *nucleicpb.Boxed) {
	c.id(m.Box, InvalidBox)
	c.tube(m.Tube)
	c.optional(m.Operator, MaxID, InvalidOperator)
	c.when(m.PackedAt)
}

func (c *checker) labReceived(m *nucleicpb.LabReceived) {
	c.id(m.Lab, InvalidLab)
	c.need((len(m.Tube) == 0) != (len(m.Box) == 0), ReceptionOfWhat)
	if len(m.Box) > 0 {
		c.id(m.Box, InvalidBox)
	} else {
		c.tube(m.Tube)
	}
	c.optional(m.Operator, MaxID, InvalidOperator)
	c.when(m.ReceivedAt)
}

func (c *checker) resulted(m *nucleicpb.Resulted) {
	c.tube(m.Tube)
	c.id(m.Lab, InvalidLab)
	c.need(m.Revision >= 1 && m.Revision <= MaxRevision, InvalidRevision)
	c.need(m.Status.Known(), InvalidStatus)
	c.need(m.Foldable(), InvalidOutcome)
	c.maybeWhen(m.ReceivedAt)
	for _, at := range [...]int64{m.TestedAt, m.ReportedAt} {
		c.need(at != 0 || m.Status == nucleicpb.StatusWithdrawn, TimeMissing)
		c.maybeWhen(at)
	}
	c.need(m.TestedAt == 0 || m.ReceivedAt <= m.TestedAt && (m.ReportedAt == 0 || m.TestedAt <= m.ReportedAt), TimesOutOfOrder)
	c.optional(m.Method, MaxID, InvalidMethod)
	c.optional(m.Operator, MaxID, InvalidOperator)
}

func (c *checker) corrected(m *nucleicpb.Corrected) {
	c.tube(m.Tube)
	c.id(m.Operator, InvalidOperator)
	c.need(len(m.Reason) > 0 && validWords(m.Reason, MaxReason), InvalidReason)
	c.need(m.Revision <= MaxRevision, InvalidRevision)
	c.when(m.CorrectedAt)
	if len(m.Person) > 0 {
		c.need(validPerson(m.Person), InvalidPerson)
		c.need(len(m.Lab) == 0 && m.Outcome == nucleicpb.OutcomeUnknown, CorrectionOfWhat)
		c.rebinding(m)
		return
	}
	c.need(m.Revision >= 1, CorrectionOfWhat)
	c.optional(m.Lab, MaxID, InvalidLab)
	c.need(m.Outcome == nucleicpb.OutcomeUnknown || m.Outcome.Known(), InvalidOutcome)
	c.need(m.Status.Known(), InvalidStatus)
	c.need(m.Rebind == nil, RebindWithoutBind)
}

func (c *checker) decided(m *nucleicpb.Decided) {
	c.tube(m.Tube)
	c.id(m.ID, Malformed)
	c.id(m.By, InvalidOperator)
	c.need(m.Decision >= nucleicpb.DecisionApproved && m.Decision <= nucleicpb.DecisionWithdrawn, InvalidDecision)
	c.need(validWords(m.Reason, MaxReason) && (len(m.Reason) > 0 || m.Decision != nucleicpb.DecisionRefused), InvalidReason)
	c.when(m.DecidedAt)
}

// rebinding checks the fields that a correction gives for the replacement registration. Decide fills in the
// missing fields.
func (c *checker) rebinding(m *nucleicpb.Corrected) {
	if m.Rebind == nil {
		return
	}
	bound, ok := m.Bound()
	c.need(ok, Malformed)
	c.need(validPerson(bound.Person), InvalidPerson)
	c.need(bound.Pool == nucleicpb.PoolUnknown || bound.Pool.Known(), InvalidPool)
	c.need(bound.SampledAt == 0 || bound.SampledAt >= Epoch, SampledTooOld)
	c.need(bound.SampledAt <= c.now+Ahead.Milliseconds(), SampledInFuture)
}

func validPerson(p []byte) bool { return len(p) == nucleicpb.PersonSize && !nucleicpb.IsNameless(p) }

// validTube reports whether p is a valid tube barcode.
func validTube(p []byte) bool {
	if len(p) < 4 || len(p) > MaxTube {
		return false
	}
	for _, b := range p {
		if !nucleicpb.IsInTubeCode(b) {
			return false
		}
	}
	return true
}

// validText reports whether p is printable and at most limit bytes long. Empty text is valid.
func validText(p []byte, limit int) bool {
	if len(p) > limit {
		return false
	}
	var all byte
	for _, b := range p {
		if b < ' ' || b == 0x7f {
			return false
		}
		all |= b
	}
	return all < utf8.RuneSelf || utf8.Valid(p)
}

// validWords is validText with a limit in characters.
func validWords(p []byte, limit int) bool { return utf8.RuneCount(p) <= limit && validText(p, len(p)) }

// checkBytes limits names and reasons in bytes, as release 0.6 does. Before versionAmendments, every replica of a group
// may still validate commands, and all of them must agree.
func checkBytes(f *nucleicpb.Fact) string {
	switch {
	case f.Kind == nucleicpb.KindSiteOpened && len(f.SiteOpened.Name) > MaxName:
		return InvalidName
	case f.Kind == nucleicpb.KindCorrected && len(f.Corrected.Reason) > MaxReason:
		return InvalidReason
	}
	return ""
}

// validDivision reports whether p is empty, or a GB/T 2260 code of 6 to 12 digits.
func validDivision(p []byte) bool {
	if len(p) == 0 {
		return true
	}
	if len(p) < 6 || len(p) > 12 {
		return false
	}
	for _, b := range p {
		if b < '0' || b > '9' {
			return false
		}
	}
	return true
}
