tags:
  - {name: approvals, description: Changes that need a second person.}
paths:
  /v1/approvals:
    post:
      operationId: approve
      tags: [approvals]
      x-roles: [approver, operator, officer]
      x-scope: division
      summary: Approve, refuse or withdraw a proposal
      description: >-
        If access control is enforced, a change that needs two people is stored as a proposal. It takes effect when
        somebody who had no part in it approves it. That person needs the approver role for all offices concerned, or
        the operator role for a rule set. Anybody who can approve a proposal can refuse it, and the proposer can
        withdraw it. A carrier accepts the first decision and rejects a second with not_found. A retry with the same
        idempotency key gets the original response. A withdrawal fails with conflict if the other carrier has an
        approval, and has the warning unconfirmed if the other carrier is unreachable. This route also decides lists
        that await approval.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [proposal]
              properties:
                proposal: {type: string, description: The id (q_…) returned when the change was proposed.}
                withdraw: {type: boolean, description: Withdraw the proposal instead of approving it.}
                refuse: {type: boolean, description: Refuse the proposal instead of approving it.}
                reason: {type: string, maxLength: 300, description: Required with `refuse`. The proposer can read it.}
            example: {proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showProposals
      tags: [approvals]
      x-roles: [approver, operator, officer]
      summary: List the proposals that await approval in the caller's territory, oldest first
      parameters:
        - name: proposal
          in: query
          description: >-
            Return only this proposal, with one page of full rows, if it awaits approval or was both approved and
            withdrawn.
          schema: {type: string}
        - name: after
          in: query
          description: The `next` value of the previous page. A page has at most 500 proposals.
          schema: {type: string}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500}}
        - {name: for_me, in: query, schema: {type: boolean}, description: Return only the proposals that the caller can approve.}
        - name: mine
          in: query
          schema: {type: boolean}
          description: Return the caller's own proposals of the last 30 days, in any state, newest first.
      responses:
        "200":
          description: The proposals, with the facts that approval would record.
          content:
            application/json:
              schema:
                type: object
                required: [proposals]
                properties:
                  proposals: {type: array, items: {$ref: "#/components/schemas/Proposal"}}
                  next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
              example:
                proposals:
                  - proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla
                    by: officer-17
                    at: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    state: waiting
                    role: approver
                    scopes: ["520103"]
                    count: 1
                    may_approve: true
                    by_revoked: false
                    facts: [{kind: restriction, person: p_gd3e4bqq4nuofwmx44hom5lbrm, level: red, reason: close_contact}]
                    totals: [{kind: restriction, level: red, reason: close_contact, count: 1, marked: 0}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/approvals/{proposal}:
    get:
      operationId: showProposal
      tags: [approvals]
      x-roles: [approver, operator, officer]
      x-scope: division
      summary: Get a proposal in any state, with one page of full rows
      description: >-
        Available to the proposer and to anybody with authority over the offices concerned. The lookup of each person is
        audited.
      parameters:
        - {name: proposal, in: path, required: true, schema: {type: string}}
        - name: after
          in: query
          schema: {type: string}
          description: The `next` value of the previous page. A page has 200 rows, or the rows of 200 people on a list.
      responses:
        "200":
          description: The proposal.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Proposal"}
              example:
                proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla
                by: officer-17
                at: "2022-09-05T00:30:00Z"
                until: "2022-09-12T00:30:00Z"
                state: waiting
                role: approver
                scopes: ["520103"]
                count: 1
                may_approve: true
                by_revoked: false
                facts: [{kind: restriction, person: p_gd3e4bqq4nuofwmx44hom5lbrm, level: red, reason: close_contact}]
                totals: [{kind: restriction, level: red, reason: close_contact, count: 1, marked: 0}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Proposal:
      type: object
      required: [proposal, by, at, until, scopes, count, facts, totals, state, role, may_approve, by_revoked]
      properties:
        proposal: {type: string}
        by: {type: string}
        at: {$ref: "common.yaml#/components/schemas/Time"}
        until: {$ref: "common.yaml#/components/schemas/Time"}
        scopes:
          type: array
          items: {type: string}
          description: "The offices that are responsible for the decision: division codes, or `province`."
        count: {type: integer, description: "The number of rows. For a list, the number of people."}
        facts:
          type: array
          items: {$ref: "#/components/schemas/ProposedRow"}
          description: >-
            The first 50 rows when proposals are listed, and otherwise one page of full rows. A list or list withdrawal
            comes before its people.
        next: {type: string, description: "Send it as `after` to GET /v1/approvals/{proposal}. Absent on the last page."}
        totals:
          type: array
          description: Totals over all rows, highest risk first. For a list, they are on the first page of full rows.
          items:
            type: object
            required: [kind, count, marked]
            properties:
              kind: {type: string}
              level: {type: string}
              reason: {type: string}
              count: {type: integer}
              marked: {type: integer, description: The number of rows that have `marks`.}
        state:
          type: string
          enum: [waiting, approved, refused, withdrawn, expired, contested]
          description: "`contested` means approved at one carrier and withdrawn at the other."
        role: {type: string, enum: [approver, operator], description: The role needed to approve the proposal.}
        may_approve: {type: boolean, description: The caller can approve the proposal.}
        by_revoked: {type: boolean, description: "The proposal awaits approval, and the proposer's access has been revoked."}
        outdated:
          type: string
          description: "On the first page of a single proposal: why approval would fail with `proposal_outdated`."
        approved_by: {type: string}
        withdrawn_by: {type: string}
        refused_by: {type: string}
        reason: {type: string, description: The reason for the refusal.}
        decided_at: {$ref: "common.yaml#/components/schemas/Time"}
        rejected: {type: integer, description: The number of rows that were rejected after approval.}
        remarked: {type: integer, description: The number of rows that were accepted with a warning.}
        undone: {type: boolean, description: "The proposal is contested, and its approval has no effect."}
    ProposedRow:
      type: object
      required: [kind]
      description: >-
        Only a full row has the fields from `name` onwards. Colours are present while the proposal awaits approval, if
        test data is available.
      properties:
        kind:
          type: string
          description: >-
            One of restriction, release, discharge, join, parting, rule_set, schedule, closing, list, list_withdrawal,
            appeal, match, correction, guardian, guardian_consent, round, round_end, round_excuse, area, area_regrade,
            area_lift, area_edition, retention_policy, preservation, preservation_lift, peer_trust, peer_distrust,
            set_aside, erasure, disease, outbreak, outbreak_renewal, outbreak_end, measure, measure_lift.
        disease: {type: string}
        what_if: {$ref: "outbreaks.yaml#/components/schemas/DiseaseWhatIf"}
        grade: {$ref: "areas.yaml#/components/schemas/AreaGrade"}
        shape: {$ref: "areas.yaml#/components/schemas/Shape"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        other: {$ref: "common.yaml#/components/schemas/Person"}
        level: {type: string}
        reason: {type: string}
        evidence: {type: string}
        from: {$ref: "common.yaml#/components/schemas/Time"}
        until: {$ref: "common.yaml#/components/schemas/Time"}
        restrictions: {type: array, items: {type: string}}
        rule_set: {type: string}
        list: {type: string}
        source: {type: string}
        scope: {type: string}
        reference: {type: string}
        negatives: {type: integer, description: The number of negative tests that end the restriction early.}
        hours_apart: {type: integer, description: The minimum hours between the negative tests.}
        negatives_after: {type: string, format: date-time, description: Only swabs taken after this time count.}
        pools_count: {type: boolean}
        tube: {type: string}
        marks:
          type: array
          items: {type: string, enum: [graver, longer]}
          description: >-
            How the row exceeds the rules for its reason: a higher risk level (`graver`) or a longer duration
            (`longer`).
        name: {type: string, description: The masked name. Absent if no name is stored.}
        number: {type: string, description: The masked document number. Absent if no number is stored.}
        other_name: {type: string}
        other_number: {type: string}
        doubtful: {type: boolean, description: The check digit or date of birth of one of the numbers is impossible.}
        colour_from: {type: string, description: The current colour.}
        colour_to: {type: string, description: The colour if all rows were approved now.}
        level_from: {type: string}
        level_to: {type: string}
        other_colour_from: {type: string}
        other_colour_to: {type: string}
        other_level_from: {type: string}
        other_level_to: {type: string}
        also:
          type: array
          items: {type: object}
          description: "For a pending link or unlink: the other documents that are linked to the two documents, as rows."
        shared:
          type: array
          items: {type: object}
          description: >-
            For a pending link or unlink: the unexpired restrictions and other reasons of all these documents, before or
            after the change.
        lifts:
          type: array
          items: {type: object}
          description: The restrictions that the row ends or reduces, or the declaration that it corrects, as rows.
        replaces_other:
          type: boolean
          description: An entry of `lifts` has a different reason or case. Use a different reference to keep both restrictions.
        remains:
          type: array
          description: For a row that releases a person, the restrictions that remain after approval.
          items:
            type: object
            required: [reason, level]
            properties:
              reason: {type: string}
              level: {type: string}
              source: {type: string}
        last_contact:
          type: string
          format: date-time
          description: The end of the day of last contact, if the list row states it.
        takes_back: {type: string, example: guizhou@1, description: The rule set that the proposed rule set reverts.}
        calls_off:
          type: string
          example: guizhou@2
          description: >-
            The scheduled rule set that the proposed rule set cancels. The proposer of a revert gets any others in
            details.calls_off.
        appeal: {type: string, description: The appeal that the row decides.}
        replaced_by:
          type: string
          example: guizhou@2
          description: >-
            The scheduled rule set that replaces the proposed rule set at `until`. The proposer gets it in
            details.replaced_by.
        changes:
          type: array
          description: The differences between the proposed rule set and the rule set that it replaces.
          items:
            type: object
            required: [path]
            properties:
              path: {type: string, example: validity.hours}
              from: {type: string, description: "The value, as JSON."}
              to: {type: string, description: "The value, as JSON."}
        rejected: {type: string, description: "The error code, if the row was rejected after approval."}
        remark:
          type: string
          example: restriction_replaced
          description: The warning code, if the row was accepted with a warning.
        message: {type: string, description: The message for `rejected` or `remark`.}
        details: {type: object, additionalProperties: {type: string}, description: "For an erasure: gone_by and own_gone_by."}
