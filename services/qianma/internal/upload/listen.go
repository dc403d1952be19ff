package upload

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"qianma/cluster/problem"
	"qianma/internal/sheet"
	"qianma/internal/sheet/profile"
	"qianma/services/qianma/internal/cli/locale"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/upload/mllp"
)

// listenCommand is `qianma upload listen`.
type listenCommand struct {
	Flags
	Reading     reading.Flags `embed:""`
	Store       reading.Store `embed:""`
	MLLP        string        `name:"mllp" help:"Address to listen on. Any other than this machine's loopback needs --allow." default:"127.0.0.1:2575" placeholder:"HOST:PORT"`
	Allow       []string      `help:"Address or network of a sender beside this machine. MLLP proves nobody, so whoever may connect reports as this lab. May be repeated." placeholder:"CIDR"`
	Lab         string        `help:"The lab of all results, whatever the messages name; default: as they do." placeholder:"NAME"`
	Site        string        `help:"Also register each specimen as a single swab of this site. A result without a resident's number in PID-3 is held back." placeholder:"NAME"`
	SitePass    string        `help:"That site's enrolled folder or access token; default: the token that the results are sent with." type:"path" placeholder:"FILE"`
	SendNames   bool          `help:"With --site, also send each patient's name and telephone (PID-5, PID-13), so that the office can call a positive."`
	Numbers     string        `hidden:"" help:"shared: results do not follow the swabs of the listener's own site. own is the default." enum:",own,shared" default:"" placeholder:"own|shared"`
	Carrier     string        `help:"Send to this carrier first; the other takes over when it does not answer." placeholder:"NAME"`
	Spool       string        `help:"Where rows are kept until both carriers have them; default: spool in the enrolled folder, or in DATA." type:"path" placeholder:"DIR"`
	SpoolMiB    int64         `name:"spool-mib" help:"While the spool holds so much, no message is taken." default:"1024"`
	Rejected    string        `help:"Folder for rejected rows; default: SPOOL/rejected." type:"path" placeholder:"DIR"`
	BothAcks    bool          `help:"Answer a message that asks for both (MSH-15 and MSH-16) with CA and then AA or AE; default: with one of them."`
	Connections int           `help:"Connections at most." default:"64"`
	Moved       bool          `help:"The province has changed all its addresses: also send the rows that were spooled for other addresses."`

	allow []netip.Prefix
}

// Validate checks the flags, and parses --allow.
func (c *listenCommand) Validate() error {
	c.allow = nil
	for _, text := range c.Allow {
		p, err := netip.ParsePrefix(text)
		if addr, addrErr := netip.ParseAddr(text); addrErr == nil {
			p, err = addr.Prefix(addr.BitLen())
		}
		if err != nil {
			return fmt.Errorf("--allow %q is no address such as 10.0.0.7 and no network such as 10.0.0.0/24", text)
		}
		c.allow = append(c.allow, p)
	}
	switch listenAddr, err := net.ResolveTCPAddr("tcp", c.MLLP); {
	case err != nil:
		return fmt.Errorf("--mllp: %w", err)
	case !listenAddr.IP.IsLoopback() && len(c.allow) == 0:
		return errors.New("whoever reaches --mllp could report as this lab: name its systems with --allow")
	case c.SitePass != "" && c.Site == "":
		return errors.New("--site-pass needs the name of its site in --site")
	case c.Numbers == profile.Own && c.Site == "":
		return errors.New("--numbers own needs the name of its site in --site")
	case c.Connections < 1 || c.SpoolMiB < 1 || c.SpoolMiB > 1<<30:
		return errors.New("--connections and --spool-mib are numbers from 1")
	}
	return nil
}

// Run accepts and forwards messages until ctx is done.
func (c *listenCommand) Run(ctx context.Context, out *term.Output) error {
	cfg, err := c.labConfig(ctx)
	if err != nil {
		return err
	}
	log := &listenLog{out: out.Out, lines: map[string]bool{}, failing: map[string]bool{}}
	l := &listener{cfg: cfg, site: c.Site, log: log}
	if err := l.resetParser(nil); err != nil {
		return err
	}
	followProfile := func() error {
		if cfg.Reading.Profile != nil { // --columns names a fixed profile
			return nil
		}
		return l.followProfile(&c.Store)
	}
	if err := followProfile(); err != nil {
		return err
	}
	if l.inbox, err = openInbox(cfg.Spool, c.SpoolMiB<<20); err != nil {
		return err
	}
	defer l.inbox.close()
	if err := cfg.bindInbox(l.inbox); err != nil {
		return err
	}
	port, err := net.Listen("tcp", c.MLLP)
	if err != nil {
		return problem.Wrap(err, problem.Unavailable, "nothing can listen on "+c.MLLP+": "+err.Error(), "end what listens there, or name another address with --mllp")
	}
	cfg.published.get(ctx)
	log.say(locale.Sprintf("listening for HL7 over MLLP on %s", port.Addr()))
	if c.Site != "" && !c.SendNames {
		log.say(locale.Text("names and telephones are not sent; so that the office can call a positive, add --send-names"))
	}
	l.logProfile(&c.Store)
	s := l.messages.Summary()
	l.daily = &daily{dir: cfg.Rejected, header: s.Header, options: s.Carried.String(), log: log}
	f := &forwarder{inbox: l.inbox, cfg: cfg, log: log, daily: l.daily, numbering: func() numbering { return l.numbering(c.Numbers) }}
	var wg sync.WaitGroup
	wg.Go(func() { f.run(ctx) })
	wg.Go(func() { cfg.published.follow(ctx) })
	server := &mllp.Server{Handle: l.handle, Tell: log.say, Allow: c.allow, Connections: c.Connections, BothAcks: c.BothAcks}
	wg.Go(func() { server.Serve(ctx, port) })
	l.runPeriodically(ctx, followProfile)
	wg.Wait()
	log.printSummary(!l.inbox.isEmpty())
	return nil
}

// labConfig returns the configuration for reading and sending the lab's results.
func (c *listenCommand) labConfig(ctx context.Context) (Config, error) {
	shared := options{Flags: c.Flags, SitePass: c.SitePass, Carrier: c.Carrier, Spool: c.Spool, Workers: 1}
	cfg, find, err := shared.config(ctx)
	if err != nil {
		return Config{}, err
	}
	c.Store.Within(shared.home)
	cfg.Spool, cfg.moved = cfg.listenerSpool(), c.Moved
	cfg.Kind = sheet.Kinds["results"]
	cfg.Carriers, cfg.Rejected = find(cfg.Kind.Subsystem), cmp.Or(c.Rejected, filepath.Join(cfg.Spool, "rejected"))
	c.Reading.Encoding = "" // each message names its own, and reaches the reader in UTF-8
	if cfg.Reading, err = c.Reading.Options(map[string]string{"lab": c.Lab}, cfg.Kind); err != nil {
		return Config{}, err
	}
	cfg.Reading.SendNames = c.SendNames
	if c.Lab != "" {
		cfg.Reading.Columns["MSH-4"], cfg.Reading.Columns["OBX-15"], cfg.Reading.Columns["OBX-23"] = "", "", ""
	}
	return cfg, nil
}

// listenerSpool returns the spool in which a listener has run before, so that its waiting rows keep their order.
func (c *Config) listenerSpool() string {
	for _, spool := range slices.Concat([]string{c.Spool}, c.earlierSpools) {
		if exists(filepath.Join(spool, inboxDir)) {
			return spool
		}
	}
	return c.Spool
}

// listener turns messages into rows in the inbox. It never stores a message itself, because a message has the
// patient's details and may have unrelated tests.
type listener struct {
	cfg   Config
	site  string
	inbox *inbox
	daily *daily
	log   *listenLog

	mu       sync.Mutex
	messages *sheet.Messages
	tests    *sheet.Published // the published tests with which messages was created
}

// resetParser replaces the message parser with a parser for the given tests.
func (l *listener) resetParser(tests *sheet.Published) (err error) {
	opt := l.cfg.Reading
	opt.Published = func() *sheet.Published { return tests }
	l.tests = tests
	l.messages, err = sheet.NewMessages(opt, l.site)
	return err
}

// runPeriodically logs the totals and reloads the profile every logEvery, until ctx is done.
func (l *listener) runPeriodically(ctx context.Context, followProfile func() error) {
	for {
		await(ctx, time.After(logEvery))
		if ctx.Err() != nil {
			return
		}
		l.log.printSummary(!l.inbox.isEmpty())
		if err := followProfile(); err != nil {
			l.log.say(err.Error())
		}
	}
}

// read parses a message. unread reports whether the parser warns of text that it ignored.
func (l *listener) read(text []byte, tests *sheet.Published) (_ []sheet.Row, _ []sheet.Omission, unread bool, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if tests != l.tests {
		if err := l.resetParser(tests); err != nil {
			return nil, nil, false, err
		}
	}
	rows, err := l.messages.Read(text)
	return rows, l.messages.Omissions(), l.messages.Summary().Unread, err
}

var errTestsUnknown = errors.New("a message has other tests than SARS-CoV-2 nucleic acid, and the province has never said which are published; it is taken when the province answers")

// handle stores the rows of a message, and returns a fault for each invalid row. Valid rows are stored even if
// other rows are invalid.
func (l *listener) handle(ctx context.Context, m *mllp.Message) (faults []mllp.Fault, _ error) {
	rows, omissions, unread, err := l.read(m.Text, l.cfg.published.getQuickly(ctx))
	if err != nil {
		rows, faults = nil, []mllp.Fault{{Condition: mllp.Unreadable, Code: string(problem.TooLarge), Text: err.Error()}}
	}
	var sum counts
	var omitted []string
	for _, row := range rows {
		switch reject := row.Reject; {
		case reject == nil:
		case reject.Code == "tests_unknown":
			return nil, errTestsUnknown
		case reject.Code == "unsupported_message":
			faults, rows = []mllp.Fault{{Condition: mllp.WrongType, Code: reject.Code, Text: reject.Message + "; " + reject.Fix}}, nil
		case reject.Omitted:
			sum.Omitted, omitted = sum.Omitted+1, append(omitted, reject.Code)
		default:
			sum.Rejected++
			faults = append(faults, mllp.Fault{Condition: mllp.BadData, Code: reject.Code, Text: fmt.Sprintf("segment %d: %s; %s", row.Line, reject.Message, reject.Fix)})
		}
	}
	rows = slices.DeleteFunc(rows, func(r sheet.Row) bool { return !r.Wanted || (r.Reject != nil && r.Reject.Omitted) })
	if len(rows) > 0 {
		if err := l.inbox.put(rows); err != nil {
			return nil, err
		}
		if unread {
			l.log.say(locale.Text("messages have text that is not read; to see where, save one and run: qianma upload results FILE --check"))
		}
	}
	if err := l.daily.omit(omissions); err != nil {
		return nil, err
	}
	omitsUnpublished := slices.Contains(omitted, "other_test") || slices.Contains(omitted, "not_nucleic_acid")
	if warning := l.cfg.published.staleWarning(); warning != "" && omitsUnpublished {
		l.log.say(warning)
	}
	l.log.count(func(c *listenStats) {
		c.messages++
		if len(faults) > 0 {
			c.refused++
		}
		c.add(sum, 1)
	})
	return faults, nil
}
