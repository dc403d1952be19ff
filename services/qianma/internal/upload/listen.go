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

	"qianma/cluster/access"
	"qianma/cluster/problem"
	"qianma/services/internal/sheet"
	"qianma/services/qianma/internal/cli/reading"
	"qianma/services/qianma/internal/cli/term"
	"qianma/services/qianma/internal/province"
	"qianma/services/qianma/internal/upload/mllp"
)

// listenCommand is `qianma upload listen`.
type listenCommand struct {
	province.Flags
	Reading     reading.Flags `embed:""`
	Store       reading.Store `embed:""`
	MLLP        string        `name:"mllp" help:"Address to listen on. Any other than this machine's loopback needs --allow." default:"127.0.0.1:2575" placeholder:"HOST:PORT"`
	Allow       []string      `help:"Address or network of a sender beside this machine. MLLP proves nobody, so whoever may connect reports as this lab. May be repeated." placeholder:"CIDR"`
	Lab         string        `help:"The lab of all results, whatever the messages name; default: as they do." placeholder:"NAME"`
	Site        string        `help:"Also register each specimen as a single swab of this site. A result without a resident's number in PID-3 is held back." placeholder:"NAME"`
	SitePass    string        `help:"File of that site's access token; default: the token that the results are sent with." type:"path" placeholder:"FILE"`
	Carrier     string        `help:"Send to this carrier first; the other takes over when it does not answer." placeholder:"NAME"`
	Spool       string        `help:"Where rows are kept until both carriers have them; default: DATA/spool." type:"path" placeholder:"DIR"`
	SpoolMiB    int64         `name:"spool-mib" help:"While the spool holds so much, no message is taken." default:"1024"`
	Rejected    string        `help:"Folder for rejected rows; default: SPOOL/rejected." type:"path" placeholder:"DIR"`
	BothAcks    bool          `help:"Answer a message that asks for both (MSH-15 and MSH-16) with CA and then AA or AE; default: with one of them."`
	Connections int           `help:"Connections at most." default:"64"`

	allow []netip.Prefix
}

// Validate reads the addresses.
func (c *listenCommand) Validate() error {
	c.allow = nil
	for _, text := range c.Allow {
		p, err := netip.ParsePrefix(text)
		if one, other := netip.ParseAddr(text); other == nil {
			p, err = one.Prefix(one.BitLen())
		}
		if err != nil {
			return fmt.Errorf("--allow %q is no address such as 10.0.0.7 and no network such as 10.0.0.0/24", text)
		}
		c.allow = append(c.allow, p)
	}
	switch at, err := net.ResolveTCPAddr("tcp", c.MLLP); {
	case err != nil:
		return fmt.Errorf("--mllp: %w", err)
	case !at.IP.IsLoopback() && len(c.allow) == 0:
		return errors.New("whoever reaches --mllp could report as this lab: name its systems with --allow")
	case c.SitePass != "" && c.Site == "":
		return errors.New("--site-pass needs the name of its site in --site")
	case c.Connections < 1 || c.SpoolMiB < 1 || c.SpoolMiB > 1<<30:
		return errors.New("--connections and --spool-mib are numbers from 1")
	}
	return nil
}

// Run listens until it is ended.
func (c *listenCommand) Run(ctx context.Context, out *term.Output) error {
	shared := options{Flags: c.Flags, Carrier: c.Carrier, Spool: c.Spool, Workers: 1}
	cfg, find, err := shared.config(ctx)
	if err != nil {
		return err
	}
	cfg.Kind = sheet.Kinds["results"]
	cfg.Carriers, cfg.Rejected = find(cfg.Kind.Subsystem), cmp.Or(c.Rejected, filepath.Join(cfg.Spool, "rejected"))
	if cfg.Reading, err = c.Reading.Options(map[string]string{"lab": c.Lab}, cfg.Kind); err != nil {
		return err
	}
	if c.Lab != "" {
		cfg.Reading.Columns["MSH-4"], cfg.Reading.Columns["OBX-15"], cfg.Reading.Columns["OBX-23"] = "", "", ""
	}
	site := cfg
	if c.SitePass != "" {
		site.Passes = &access.Passes{File: c.SitePass, Authority: cfg.Passes.Authority, Data: cfg.Passes.Data}
	}
	log := &listenLog{out: out.Out, lines: map[string]bool{}, troubled: map[string]bool{}}
	l := &listener{cfg: cfg, site: c.Site, log: log}
	if err := l.readWith(nil); err != nil {
		return err
	}
	c.Store.Within(c.Data)
	followProfile := func() error {
		if cfg.Reading.Profile != nil { // --columns names it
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
	port, err := net.Listen("tcp", c.MLLP)
	if err != nil {
		return problem.Wrap(err, problem.Unavailable, "nothing can listen on "+c.MLLP+": "+err.Error(), "end what listens there, or name another address with --mllp")
	}
	cfg.published.now(ctx)
	log.say("listening for HL7 over MLLP on " + port.Addr().String())
	l.sayProfile(&c.Store)
	s := l.messages.Summary()
	l.daily = &daily{dir: cfg.Rejected, header: s.Header, options: s.Carried.String(), log: log}
	f := &forwarder{inbox: l.inbox, cfg: cfg, site: site, log: log, daily: l.daily}
	var wg sync.WaitGroup
	wg.Go(func() { f.run(ctx) })
	wg.Go(func() { cfg.published.follow(ctx) })
	wg.Go(func() {
		(&mllp.Server{Handle: l.handle, Tell: log.say, Allow: c.allow, Connections: c.Connections, BothAcks: c.BothAcks}).Serve(ctx, port)
	})
	for ctx.Err() == nil {
		if await(ctx, time.After(logEvery)); ctx.Err() == nil {
			log.minute(!l.inbox.isEmpty())
			if err := followProfile(); err != nil {
				log.say(err.Error())
			}
		}
	}
	wg.Wait()
	log.minute(!l.inbox.isEmpty())
	return nil
}

// listener turns messages into rows in the inbox. A message itself is never kept: it has the patient, and
// tests that are none of the province's business.
type listener struct {
	cfg   Config
	site  string
	inbox *inbox
	daily *daily
	log   *listenLog

	mu       sync.Mutex
	messages *sheet.Messages
	tests    *sheet.Published // that it reads with
}

func (l *listener) readWith(tests *sheet.Published) (err error) {
	opt := l.cfg.Reading
	opt.Published = func() *sheet.Published { return tests }
	l.tests = tests
	l.messages, err = sheet.NewMessages(opt, l.site)
	return err
}

func (l *listener) read(text []byte, tests *sheet.Published) (_ []sheet.Row, _ []sheet.Omission, unread bool, _ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if tests != l.tests {
		if err := l.readWith(tests); err != nil {
			return nil, nil, false, err
		}
	}
	rows, err := l.messages.Read(text)
	return rows, l.messages.Omissions(), l.messages.Summary().Unread, err
}

var errTestsUnknown = errors.New("a message has other tests than SARS-CoV-2 nucleic acid, and the province has never said which are published; it is taken when the province answers")

// handle takes what can be taken of a message, also beside rows that are at fault.
func (l *listener) handle(ctx context.Context, m *mllp.Message) (faults []mllp.Fault, _ error) {
	rows, omissions, unread, err := l.read(m.Text, l.cfg.published.soon(ctx))
	if err != nil {
		rows, faults = nil, []mllp.Fault{{Condition: mllp.Unreadable, Code: string(problem.TooLarge), Text: err.Error()}}
	}
	var sum counts
	var omitted []string
	for _, row := range rows {
		switch bad := row.Reject; {
		case bad == nil:
		case bad.Code == "tests_unknown":
			return nil, errTestsUnknown
		case bad.Code == "unsupported_message":
			faults, rows = []mllp.Fault{{Condition: mllp.WrongType, Code: bad.Code, Text: bad.Message + "; " + bad.Fix}}, nil
		case bad.Omitted:
			sum.Omitted, omitted = sum.Omitted+1, append(omitted, bad.Code)
		default:
			sum.Rejected++
			faults = append(faults, mllp.Fault{Condition: mllp.BadData, Code: bad.Code, Text: fmt.Sprintf("segment %d: %s; %s", row.Line, bad.Message, bad.Fix)})
		}
	}
	if rows = slices.DeleteFunc(rows, func(r sheet.Row) bool { return !r.Wanted || r.Reject != nil && r.Reject.Omitted }); len(rows) > 0 {
		if err := l.inbox.put(rows); err != nil {
			return nil, err
		}
		if unread {
			l.log.say("messages have text that is not read; to see where, save one and run: qianma upload results FILE --check")
		}
	}
	if err := l.daily.omit(omissions); err != nil {
		return nil, err
	}
	if doubt := l.cfg.published.doubt(); doubt != "" && (slices.Contains(omitted, "other_test") || slices.Contains(omitted, "not_nucleic_acid")) {
		l.log.say(doubt)
	}
	l.log.count(func(c *listened) {
		c.messages, c.refused = c.messages+1, c.refused+min(len(faults), 1)
		c.add(sum, 1)
	})
	return faults, nil
}
