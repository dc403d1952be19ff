package access

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"qianma/services/client"
	"qianma/services/qianma/internal/cli/term"
)

// Goal: an approver sees all that a fact says, and its text cannot rewrite the screen.
func TestWhatWaitsIsShownWholeAndAsText(t *testing.T) {
	var p proposal
	if err := json.Unmarshal([]byte(`{"proposal":"q_1","by":"@li","at":"2022-03-01T04:00:00Z","until":"2022-03-08T04:00:00Z","state":"waiting","by_revoked":true,"outdated":"its swab is void",
		"scopes":["520103"],"count":4,"totals":[{"kind":"restriction","level":"purple","reason":"spacetime","count":1,"marked":1}],"facts":[
		{"kind":"restriction","person":"p_1","name":"张*","number":"520***1234","colour_from":"green","level_from":"green","colour_to":"red","level_to":"purple",
			"level":"purple","reason":"spacetime","scope":"province","until":"2022-03-02T16:00:00Z","marks":["graver"]},
		{"kind":"join","person":"p_1","other":"p_2","evidence":"同一\u001b[2K\n人"},
		{"kind":"rule_set","rule_set":"guizhou@2","replaced_by":"guizhou@1","from":"2022-03-02T16:00:00Z","changes":[{"path":"validity.hours","from":"48","to":"72"}]},
		{"kind":"rule_set","rule_set":"guizhou@4","calls_off":"guizhou@3","takes_back":"guizhou@3","changes":[{"path":"takes_back","to":"guizhou@3"}],"from":"2022-03-04T16:00:00Z"},
		{"kind":"release","person":"p_1","reason":"wrong seat","restrictions":["f_1"],"lifts":[{"level":"red","reason":"entrant","source":"520102"}],
			"remains":[{"level":"red","reason":"positive"}]}]}`), &p); err != nil {
		t.Fatal(err)
	}
	var got strings.Builder
	out := term.New(&got, &got)
	p.printHead(out)
	p.printRows(out)
	if want := `q_1  by @li at 2022-03-01 12:00 +08:00, 4 facts, for 520103: waits until 2022-03-08 12:00 +08:00
  @li has been revoked since
  it cannot be approved: its swab is void
  in all: 1 restriction purple spacetime, 1 beyond the rules
  restriction 张* 520***1234 p_1 green → red (purple): purple spacetime until 2022-03-03 00:00 +08:00 GRAVER than the rules
  join p_1 and p_2: “同一\u001b[2K 人”
  rule_set guizhou@2: from 2022-03-03 00:00 +08:00
    validity.hours: 48 → 72
    guizhou@1 is scheduled and replaces all of these rules: these changes end then, unless it has them too
  rule_set guizhou@4 takes back guizhou@3: from 2022-03-05 00:00 +08:00
    cancels guizhou@3, which is scheduled: none of its changes begins
  release p_1: wrong seat
    ends red entrant of 520102
    leaves red positive
`; got.String() != want {
		t.Errorf("got\n%swant\n%s", &got, want)
	}
}

// Goal: a decision reaches the subsystem that has the proposal, also while the other is down, and
// the error is that of the one that knew most.
func TestAProposalIsFoundInEitherSubsystem(t *testing.T) {
	type reply struct {
		status int
		body   string
	}
	refusal := func(status int, code, message string) reply {
		return reply{status, fmt.Sprintf(`{"code":%q,"message":%q}`, code, message)}
	}
	taken, unknown, down := reply{200, `{"accepted":1}`}, refusal(404, "not_found", "no such proposal"), refusal(503, "unavailable", "no leader")
	for _, c := range []struct {
		display, nucleic reply
		want             string
	}{
		{unknown, taken, "refused\n"},
		{down, taken, "refused\n"},
		{refusal(403, "role_forbidden", "no booths"), taken, "refused\n"},
		{down, unknown, "no leader"},
		{unknown, reply{404, `{"code":"not_found","message":"wu refused it","details":{"cause":"proposal_ended"}}`}, "wu refused it"},
		{refusal(403, "own_proposal", "your own"), taken, "your own"},
	} {
		command := refuseCommand{Proposal: "q_1", Reason: "wrong train"}
		for subsystem, r := range map[string]reply{"display": c.display, "nucleic": c.nucleic} {
			server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
				w.WriteHeader(r.status)
				fmt.Fprint(w, r.body)
			}))
			t.Cleanup(server.Close)
			command.Endpoint = append(command.Endpoint, "unicom/"+subsystem+"="+server.URL)
		}
		var got strings.Builder
		if err := command.Run(t.Context(), term.New(&got, &got)); !strings.Contains(fmt.Sprint(&got, err), c.want) {
			t.Errorf("%v and %v: printed %q, failed with %v; want %q", c.display, c.nucleic, &got, err, c.want)
		}
	}
}

func TestAnApprovalWithRefusedRowsFails(t *testing.T) {
	var got strings.Builder
	out := term.New(&got, &got)
	if err := printApproved(out, client.Receipt{Accepted: 1, Duplicate: 1}); err != nil {
		t.Error(err)
	}
	refused := client.Receipt{Accepted: 1, Rejected: 1, Rows: []client.RowOutcome{{Row: 1, Status: "rejected", Code: "appeal_closed", Message: "it has its answer"}}}
	if err := printApproved(out, refused); err == nil || !strings.Contains(got.String(), "row 2, rejected: it has its answer (appeal_closed)") {
		t.Errorf("%v after\n%s", err, &got)
	}
}

func TestAProposalAboutATubeIsShownWithNames(t *testing.T) {
	command := proposalCommand{Proposal: "q_1"}
	for subsystem, route := range map[string][2]string{
		"nucleic": {"GET /v1/approvals/q_1", `{"proposal":"q_1","facts":[{"kind":"result"},{"kind":"outcome","person":"p_1"}]}`},
		"display": {"POST /v1/persons/names", `{"people":[{"person":"p_1","name":"张*","number":"520***1234"}]}`},
	} {
		mux := http.NewServeMux()
		mux.HandleFunc(route[0], func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, route[1]) })
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)
		command.Endpoint = append(command.Endpoint, "unicom/"+subsystem+"="+server.URL)
	}
	var got strings.Builder
	if err := command.Run(t.Context(), term.New(&got, &got)); err != nil || !strings.Contains(got.String(), "outcome 张* 520***1234 p_1") {
		t.Errorf("%v after\n%s", err, &got)
	}
}

func TestEveryPageOfAProposalHasItsNames(t *testing.T) {
	nucleic := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("after") == "" {
			fmt.Fprint(w, `{"proposal":"q_1","facts":[{"kind":"result"}],"next":"2"}`)
			return
		}
		fmt.Fprint(w, `{"proposal":"q_1","facts":[{"kind":"outcome","person":"p_1"}]}`)
	}))
	t.Cleanup(nucleic.Close)
	names := http.NewServeMux()
	names.HandleFunc("POST /v1/persons/names", func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"people":[{"person":"p_1","name":"张*"}]}`)
	})
	display := httptest.NewServer(names)
	t.Cleanup(display.Close)
	command := proposalCommand{Proposal: "q_1"}
	command.Endpoint = []string{"unicom/nucleic=" + nucleic.URL, "unicom/display=" + display.URL}
	var got strings.Builder
	if err := command.Run(t.Context(), term.New(&got, &got)); err != nil || !strings.Contains(got.String(), "outcome 张* p_1") {
		t.Errorf("%v after\n%s", err, &got)
	}
}

// Goal: a withdrawal that the other carrier has not confirmed is not told as one that it has.
func TestAnUnconfirmedWithdrawalSaysSo(t *testing.T) {
	for rows, want := range map[string]string{"": "withdrawn\n", `{"code":"unconfirmed","message":"at one carrier"}`: "at one carrier"} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Get("ack") != "replicated" {
				t.Error("it does not ask for the other carrier")
			}
			fmt.Fprintf(w, `{"rows":[%s]}`, rows)
		}))
		t.Cleanup(server.Close)
		command := approveCommand{Proposal: "q_1", Withdraw: true}
		command.Endpoint = []string{"unicom/display=" + server.URL}
		var got strings.Builder
		if err := command.Run(t.Context(), term.New(&got, &got)); err != nil || !strings.HasPrefix(got.String(), want) {
			t.Errorf("%s: %v after %q", rows, err, &got)
		}
	}
}

func TestAnApprovalThatOneCarrierHoldsSaysSo(t *testing.T) {
	for receipts, warns := range map[string]bool{
		`"receipt":{"level":"replicated"}`:                          false,
		`"receipt":{"level":"committed"}`:                           true,
		`"receipts":[{"level":"replicated"},{"level":"committed"}]`: true,
	} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Get("ack") != "replicated" {
				t.Error("it does not ask for the other carrier")
			}
			fmt.Fprintf(w, `{%s,"accepted":1}`, receipts)
		}))
		t.Cleanup(server.Close)
		command := approveCommand{Proposal: "q_1"}
		command.Endpoint = []string{"unicom/display=" + server.URL}
		var got, notes strings.Builder
		err := command.Run(t.Context(), term.New(&got, &notes))
		if err != nil || !strings.HasPrefix(got.String(), "approved: 1 accepted") || strings.Contains(notes.String(), "only unicom") != warns {
			t.Errorf("%s: %v after %q and %q", receipts, err, &got, &notes)
		}
	}
}

func TestAProposalAboutATubeIsShownWithTheColoursOfTheRulesInForce(t *testing.T) {
	command := proposalCommand{Proposal: "q_1"}
	for subsystem, route := range map[string][2]string{
		"nucleic": {"GET /v1/approvals/q_1", `{"proposal":"q_1","facts":[{"kind":"outcome","finding_from":"pool_positive","finding_to":"none"}]}`},
		"display": {"GET /v1/rule-sets", `{"rule_sets":[{"active":true,"rule_set":{"pool_positive":{"level":"purple"},"display":{"purple":{"colour":"red"}}}},
			{"rule_set":{"pool_positive":{"level":"orange"}}}]}`},
	} {
		mux := http.NewServeMux()
		mux.HandleFunc(route[0], func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, route[1]) })
		server := httptest.NewServer(mux)
		t.Cleanup(server.Close)
		command.Endpoint = append(command.Endpoint, "unicom/"+subsystem+"="+server.URL)
	}
	var got strings.Builder
	if err := command.Run(t.Context(), term.New(&got, &got)); err != nil || !strings.Contains(got.String(), "by this swab alone: red (purple) → green") {
		t.Errorf("%v after\n%s", err, &got)
	}
}

// Goal: an approver who is shown a bare pseudonym is told why, and what to ask the site about.
func TestASwabWithoutANameSaysSo(t *testing.T) {
	for people, want := range map[string]string{
		`{"people":[{"person":"p_1"},{"person":"p_2","number":"520*1"}]}`:                  "no name or number is held",
		`{"people":[{"person":"p_1","number":"520*2"},{"person":"p_2","number":"520*1"}]}`: "and 520*1 p_2",
		`no answer`: "display did not tell",
	} {
		command := proposalCommand{Proposal: "q_1"}
		for subsystem, route := range map[string][2]string{
			"nucleic": {"GET /v1/approvals/q_1", `{"facts":[{"kind":"rebound_swab","tube":"T1","person":"p_1","other":"p_2","source":"gym-7","sampled_at":"2022-03-05T01:30:00Z"}]}`},
			"display": {"POST /v1/persons/names", people},
		} {
			mux := http.NewServeMux()
			mux.HandleFunc(route[0], func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, route[1]) })
			server := httptest.NewServer(mux)
			t.Cleanup(server.Close)
			command.Endpoint = append(command.Endpoint, "unicom/"+subsystem+"="+server.URL)
		}
		var got strings.Builder
		err := command.Run(t.Context(), term.New(&got, &got))
		if said := got.String(); err != nil || !strings.Contains(said, want) || !strings.Contains(said, "swabbed at site gym-7 on 2022-03-05 09:30") ||
			strings.Contains(said, "ask the site") == strings.Contains(people, "520*2") {
			t.Errorf("%s: %v after\n%s", people, err, said)
		}
	}
}

// Goal: so is one who overrules a result, once for each person; and a number that came with a correction is shown.
func TestEverybodyOfAProposalCanBeFound(t *testing.T) {
	const outcome = `{"kind":"outcome","tube":"T1","person":"p_1","source":"gym-7","sampled_at":"2022-03-05T01:30:00Z"}`
	for change, want := range map[string]struct {
		text string
		asks int
	}{
		`{"kind":"result"}`:                     {"swabbed at site gym-7 on 2022-03-05 09:30", 1},
		`{"kind":"voided_swab","person":"p_1"}`: {"no name or number is held", 1},
		`{"kind":"rebound_swab","person":"p_1","number":"520*1","other":"p_2","other_number":"520*2"}`: {"520*1 p_1 and 520*2 p_2", 0},
	} {
		command := proposalCommand{Proposal: "q_1"}
		for subsystem, route := range map[string][2]string{
			"nucleic": {"GET /v1/approvals/q_1", `{"facts":[` + change + "," + outcome + `]}`},
			"display": {"POST /v1/persons/names", `{"people":[{"person":"p_1"},{"person":"p_2"}]}`},
		} {
			mux := http.NewServeMux()
			mux.HandleFunc(route[0], func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, route[1]) })
			server := httptest.NewServer(mux)
			t.Cleanup(server.Close)
			command.Endpoint = append(command.Endpoint, "unicom/"+subsystem+"="+server.URL)
		}
		var got strings.Builder
		err := command.Run(t.Context(), term.New(&got, &got))
		if said := got.String(); err != nil || !strings.Contains(said, want.text) || strings.Count(said, "ask the site") != want.asks {
			t.Errorf("%s: %v after\n%s", change, err, said)
		}
	}
}
