tags:
  - {name: approvals, description: Changes that need a second person.}
paths:
  /v1/approvals:
    get:
      operationId: listProposals
      tags: [approvals]
      x-roles: [booth, lab, officer, approver, operator]
      summary: List pending or contested tube changes in the caller's territory or by the caller, oldest first
      description: A page may have fewer entries than `limit`, and more may follow.
      parameters:
        - {name: for_me, in: query, description: Return only the proposals that the caller can approve., schema: {type: boolean}}
        - {name: counts, in: query, schema: {type: boolean}, description: "Omit `facts`, so that no personal data is read."}
        - name: mine
          in: query
          description: Return the caller's own proposals of the last 30 days, in any state, newest first.
          schema: {type: boolean}
        - {name: proposal, in: query, description: Return only this proposal., schema: {type: string}}
        - $ref: "common.yaml#/components/parameters/Limit"
        - $ref: "common.yaml#/components/parameters/After"
      responses:
        "200":
          description: One page.
          content:
            application/json:
              schema:
                type: object
                required: [proposals]
                additionalProperties: false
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
                    facts: [{kind: voided_swab, tube: T2209050001, person: p_gd3e4bqq4nuofwmx44hom5lbrm, changes: []}]
                    totals: [{kind: voided_swab, count: 1}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
    post:
      operationId: decide
      tags: [approvals]
      x-roles: [booth, lab, officer, approver, operator]
      x-scope: division
      summary: Approve, refuse or withdraw a proposed change to a tube
      description: >-
        The proposer can withdraw the proposal. Other decisions need an approver whose territory covers every swab
        concerned. Approval fails if the approver handled the tube (`own_proposal`), if the proposal is no longer
        pending (`proposal_ended`), or if its effect would differ from its preview (`proposal_outdated`). A withdrawal
        or refusal fails with `conflict` if the other carrier has accepted an approval.
      parameters:
        - $ref: "common.yaml#/components/parameters/Key"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [proposal]
              additionalProperties: false
              properties:
                proposal: {type: string}
                withdraw: {type: boolean}
                refuse: {type: boolean}
                reason:
                  type: string
                  maxLength: 500
                  description: Required with `refuse`. The proposer can read it. Do not include names.
            example: {proposal: q_w7hc2nxk5rtb3mzd6vqj4yfpla}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        "400": {$ref: "common.yaml#/components/responses/Problem"}
        "403": {$ref: "common.yaml#/components/responses/Problem"}
        "404": {$ref: "common.yaml#/components/responses/Problem"}
        "409": {$ref: "common.yaml#/components/responses/Problem"}
        "413": {$ref: "common.yaml#/components/responses/Problem"}
        "422": {$ref: "common.yaml#/components/responses/Problem"}
        "429": {$ref: "common.yaml#/components/responses/Problem"}
        "500": {$ref: "common.yaml#/components/responses/Problem"}
        "503": {$ref: "common.yaml#/components/responses/Problem"}
        "504": {$ref: "common.yaml#/components/responses/Problem"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/approvals/{proposal}:
    get:
      operationId: showProposal
      tags: [approvals]
      x-roles: [booth, lab, officer, approver, operator]
      x-scope: division
      summary: Get a proposed change to a tube, in any state
      parameters:
        - {name: proposal, in: path, required: true, schema: {type: string}}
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
                facts: [{kind: voided_swab, tube: T2209050001, person: p_gd3e4bqq4nuofwmx44hom5lbrm, changes: []}]
                totals: [{kind: voided_swab, count: 1}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Proposal:
      type: object
      required: [proposal, by, at, until, state, role, scopes, count, may_approve, totals, facts]
      additionalProperties: false
      properties:
        proposal: {type: string}
        by: {type: string}
        at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        until: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        state:
          type: string
          enum: [waiting, approved, refused, withdrawn, expired, contested]
          description: "`contested` means approved at one carrier, and refused or withdrawn at the other. The change stays in force."
        role: {type: string, enum: [approver]}
        scopes: {type: array, items: {type: string}, description: Where the people concerned were swabbed.}
        count: {type: integer, description: The number of facts.}
        may_approve: {type: boolean}
        by_revoked: {type: boolean, description: "The proposal awaits approval, and the proposer's access has been revoked."}
        outdated:
          type: string
          description: "When a single proposal is requested: why approval would fail with `proposal_outdated`."
        totals:
          type: array
          items:
            type: object
            required: [kind, count]
            properties:
              kind: {type: string}
              count: {type: integer}
        facts:
          type: array
          description: The change, followed by the outcome of each affected swab. Returned to callers who can see the tube.
          items:
            type: object
            required: [kind, tube, changes]
            additionalProperties: false
            properties:
              kind:
                type: string
                enum: [swab, voided_swab, rebound_swab, result, corrected_result, withdrawn_result, voided_result, outcome]
              tube: {type: string}
              person: {$ref: "common.yaml#/components/schemas/Person"}
              other: {$ref: "common.yaml#/components/schemas/Person"}
              source: {type: string, description: The site or lab.}
              sampled_at: {type: string, format: date-time, description: The time of the person's swab.}
              number:
                type: string
                description: The masked document number, if the correction identified the person by document.
              other_number: {type: string, description: "Like `number`, for the person who gets the swab."}
              evidence: {type: string, description: The reason of a correction.}
              doubtful: {type: boolean, description: The document number of the person who gets the swab is not a valid number.}
              finding_from: {type: string, description: "Like `finding_to`, without the change."}
              finding_to:
                type: string
                enum: [positive, pool_positive, conflict, inconclusive, negative, none]
                description: >-
                  While the proposal is pending, what the outcome would mean for the person. A rule set assigns risk
                  levels to the first four values.
              changes:
                type: array
                description: An outcome here is a tube outcome or not_in_tube.
                items:
                  type: object
                  required: [path]
                  additionalProperties: false
                  properties:
                    path: {type: string}
                    from: {type: string}
                    to: {type: string}
        approved_by: {type: string}
        refused_by: {type: string}
        withdrawn_by: {type: string}
        decided_at: {$ref: "common.yaml#/components/schemas/MaybeTime"}
        reason: {type: string, description: The reason for the refusal.}
