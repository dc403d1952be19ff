// Package access is `qianma access`. It manages grants and sign-ins, and the proposals that await a second person.
package access

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"qianma/cluster/access"
	"qianma/cluster/access/desk"
	"qianma/cluster/problem"
	"qianma/internal/api/nodeapi"
	"qianma/services/qianma/internal/cli/term"
)

// Command is `qianma access`.
type Command struct {
	Show      showCommand      `cmd:"" help:"Show the access mode, who you are, and who was refused or would be."`
	List      listCommand      `cmd:"" help:"List what was granted."`
	Grant     grantCommand     `cmd:"" help:"Give a person or device roles; prints a code to enrol with, once, within a day."`
	Confirm   confirmCommand   `cmd:"" help:"Put in force a grant that another operator asked for."`
	Revoke    revokeCommand    `cmd:"" help:"End a grant, or all that a principal has, or refuse a grant that waits."`
	Enrol     enrolCommand     `cmd:"" help:"On the device: make a key, bind a grant to it, and write an access token."`
	Pass      passCommand      `cmd:"" help:"On the device: get a new access token with the enrolled key."`
	Login     loginCommand     `cmd:"" help:"Sign in with the province's identity provider, and write an access token."`
	Emergency emergencyCommand `cmd:"" help:"Give somebody an access token while the identity provider is unreachable: two operators, one after the other."`
	Slip      slipCommand      `cmd:"" help:"Issue the one-time code with which a citizen signs in, after you have seen the document."`
	Sessions  sessionsCommand  `cmd:"" help:"List the devices on which a citizen is signed in, or shut them out."`
	Waiting   waitingCommand   `cmd:"" help:"List what waits for a second person."`
	Proposal  proposalCommand  `cmd:"" help:"Show a proposal with all its rows, and what became of it."`
	Refuse    refuseCommand    `cmd:"" help:"Refuse what another person proposed, with a reason."`
	Approve   approveCommand   `cmd:"" help:"Approve what another person proposed, or withdraw it."`
}

type showCommand struct{ connectionFlags }

// Run prints the access mode and the refusals of one process at each carrier.
func (c *showCommand) Run(ctx context.Context, out *term.Output, conn *connection) (err error) {
	for _, carrier := range conn.province.Names() {
		var self desk.Self
		if askErr := nodeapi.ShowAccess().TryInto(ctx, conn.client(carrier), &self); askErr != nil {
			out.Println(carrier + ": " + problem.From(askErr).Message)
			err = errors.Join(err, askErr)
			continue
		}
		who := "nobody"
		if self.Principal != "" {
			who = self.Principal + " (" + strings.Join(self.Roles, ", ") + ")"
		}
		out.Println(fmt.Sprintf("%s: %s, %d records of grants; you are %s", carrier, self.Mode, self.Grants, who))
		var response struct{ Refusals []access.Refusals }
		if askErr := nodeapi.ShowRefusals().TryInto(ctx, conn.client(carrier), &response); askErr != nil {
			return askErr
		}
		for _, r := range response.Refusals {
			out.Println(fmt.Sprintf("  %8d  %-28s %s", r.Count, r.Code, r.Route))
		}
	}
	return err
}
