tags:
  - {name: tasks, description: "Officers' tasks, and requests for help."}
paths:
  /v1/help:
    post:
      operationId: askForHelp
      tags: [tasks]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Ask for medicine, food or care
      description: >-
        Only for a person whose code is not green or who is under management (not_restricted). The request becomes a
        task for their township, or else their county. Other needs are rejected (need_unknown). The limit is six
        requests in 24 hours (too_many_requests_for_help).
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
              description: Send exactly one of `document` and `person`.
              required: [need]
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                need: {type: string, enum: [medicine, food, care]}
                text: {type: string, maxLength: 300, description: Stored encrypted.}
                phone: {type: string, maxLength: 32, description: "5 to 20 digits (invalid_phone). Stored encrypted."}
                urgent: {type: boolean, description: Make the task due in an hour instead of a day.}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, need: medicine, text: 降压药只够两天了, phone: "19900000000"}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showHelp
      tags: [tasks]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: List a person's requests for help in the last 14 days
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "common.yaml#/components/schemas/Person"}}
      responses:
        "200":
          description: The requests, newest first. An officer sees only the requests in their territory.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [requests]
                properties:
                  requests:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [task, need, state, division, at, due]
                      properties:
                        task: {type: string}
                        need: {type: string, enum: [medicine, food, care]}
                        urgent: {type: boolean}
                        text: {type: string}
                        phone: {type: string}
                        state: {type: string, enum: [open, claimed, done]}
                        division: {type: string}
                        at: {type: string, format: date-time}
                        due: {type: string, format: date-time}
              example:
                requests:
                  - task: "…"
                    need: medicine
                    state: open
                    division: "520103"
                    at: "2022-09-05T00:30:00Z"
                    due: "2022-09-06T00:30:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/messages:
    get:
      operationId: countMessages
      tags: [tasks]
      x-roles: [officer, approver]
      x-scope: division
      summary: Count the webhook's messages to the people of a list or a contact search
      description: >-
        Send either `list` or `search`. A list counts the last message about the code of each person whom it restricts
        now. The counts are those of the carrier that answers.
      parameters:
        - {name: list, in: query, schema: {$ref: "common.yaml#/components/schemas/FactID"}, example: f_k5wq2mzt7hxc4bnr3dvj6yplae}
        - {name: search, in: query, schema: {type: string}}
      responses:
        "200":
          description: The numbers of people.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [enabled, waiting, sent, no_telephone, failed]
                properties:
                  enabled: {type: boolean, description: False if the province has no webhook.}
                  waiting: {type: integer}
                  sent: {type: integer, description: The gateway has accepted the message. The person may not have read it.}
                  no_telephone: {type: integer}
                  failed: {type: integer, description: "The gateway refused the message, or took nothing for a day."}
              example: {enabled: true, waiting: 0, sent: 20, no_telephone: 2, failed: 0}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/tasks:
    get:
      operationId: showTasks
      tags: [tasks]
      x-roles: [officer, approver]
      x-scope: division
      summary: List a division's tasks, urgent requests first and then by due time
      parameters:
        - name: division
          in: query
          schema: {$ref: "common.yaml#/components/schemas/Division"}
          description: Defaults to the division in the access token.
        - {name: kind, in: query, schema: {$ref: "#/components/schemas/TaskKind"}}
        - name: tube
          in: query
          schema: {type: string, maxLength: 64}
          description: Return only the tasks for the people in the positive tubes with this code or printed number.
        - name: names
          in: query
          schema: {type: boolean}
          description: >-
            Include masked names, and the full name and telephone number for tasks that the caller is in charge of. Each
            lookup is audited.
        - {name: after, in: query, schema: {type: string, maxLength: 100}, description: The `next` value of the previous page.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - name: state
          in: query
          schema: {type: string, enum: [open, claimed, returned]}
          description: Defaults to open and claimed tasks.
        - name: mine
          in: query
          schema: {type: boolean}
          description: Return only the tasks that the caller has claimed. A short page can still have a `next`.
        - {name: operator, in: query, schema: {type: string}, description: "With `mine`, the caller if there is no access token."}
        - {name: urgency, in: query, schema: {type: string, enum: [urgent, overdue]}}
        - name: purpose
          in: query
          schema: {type: string, enum: [download]}
          description: Record in the audit log that the page is saved to a file.
      responses:
        "200":
          description: Up to 1000 tasks, and the total counts.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Tasks"}
              example:
                open: 1
                overdue: 0
                returned: 0
                tasks:
                  - task: "…"
                    kind: positive
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: open
                    division: "520103"
                    due: "2022-09-05T08:00:00Z"
                    tube: T2209050001
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/today:
    get:
      operationId: showToday
      tags: [tasks]
      x-roles: [officer, approver]
      x-scope: division
      summary: Get an office's pending work, with one page of its tasks
      parameters:
        - name: division
          in: query
          schema: {$ref: "common.yaml#/components/schemas/Division"}
          description: Defaults to the division in the access token.
        - {name: kind, in: query, schema: {$ref: "#/components/schemas/TaskKind"}}
        - name: tube
          in: query
          schema: {type: string, maxLength: 64}
          description: Return only the tasks for the people in the positive tubes with this code or printed number.
        - name: names
          in: query
          schema: {type: boolean}
          description: >-
            Include masked names, and the full name and telephone number for tasks that the caller is in charge of. Each
            lookup is audited.
        - {name: after, in: query, schema: {type: string, maxLength: 100}, description: The `next` value of the previous page.}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 100, default: 100}}
        - {name: state, in: query, schema: {type: string, enum: [open, claimed, returned]}}
      responses:
        "200":
          description: The pending work.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [division, counts, lists, lists_waiting, tasks]
                properties:
                  division: {type: string}
                  counts:
                    type: object
                    description: The counts by kind of task, regardless of the page's filters.
                    additionalProperties:
                      type: object
                      properties:
                        open: {type: integer}
                        overdue: {type: integer}
                        returned: {type: integer}
                  lists:
                    type: array
                    items: {$ref: "lists.yaml#/components/schemas/List"}
                    description: The latest 100 lists that await approval.
                  lists_waiting: {type: integer}
                  positives_unknown:
                    type: boolean
                    description: Positive tubes cannot be read now, so their tasks may be missing.
                  tubes_to_check: {$ref: "#/components/schemas/TubesToCheck"}
                  follow_ups_unknown:
                    type: boolean
                    description: >-
                      This display node has not finished its first scan since it started, so follow-up tasks are
                      missing.
                  tasks: {type: array, items: {$ref: "#/components/schemas/TaskRow"}}
                  next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
              example:
                division: "520103"
                counts: {positive: {open: 1, overdue: 0}}
                lists:
                  - list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    state: waiting
                    source: "520103"
                    reference: "2022-0905-01"
                    reason: close_contact
                    operator: officer-17
                    at: "2022-09-05T00:30:00Z"
                lists_waiting: 1
                tasks:
                  - task: "…"
                    kind: positive
                    person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    state: open
                    division: "520103"
                    due: "2022-09-05T08:00:00Z"
                    tube: T2209050001
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/positives:
    get:
      operationId: showPositives
      tags: [tasks]
      x-roles: [officer, approver, sre]
      x-scope: division
      summary: Count the tubes whose result is not negative, by state
      description: >-
        Each tube is in exactly one state and one division, for as long as its result can colour a code. A pool has the
        state and division of its most pressing task. An SRE gets empty barcodes, and nothing finer than a county.
      parameters:
        - name: division
          in: query
          schema: {$ref: "common.yaml#/components/schemas/Division"}
          description: Defaults to the division in the access token.
      responses:
        "200":
          description: All states, with the most pressing state first.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Ledger"}
              example:
                division: "520103"
                tubes: 3
                overdue: 1
                states:
                  - state: stray
                    tubes: 1
                    overdue: 1
                    oldest: {tube: "2209050007", division: "520103", since: "2022-09-05T03:15:00Z"}
                  - state: awaiting_call
                    tubes: 2
                    overdue: 0
                    oldest: {tube: T2209050001, division: "520103", since: "2022-09-05T06:00:00Z"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/tasks/batch:
    post:
      operationId: followUp
      tags: [tasks]
      x-roles: [officer]
      summary: Record actions on up to 1000 tasks
      description: >-
        An officer who claims a task is in charge until the task is transferred or returned, or until a day after the
        last action. If access control is enforced, others can claim the task sooner in three cases: their office is
        above the task's county, the officer's access was revoked, or the task is overdue and has had no action for 15
        minutes. A transferred task is open in the new division, even if it was done.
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
              required: [rows]
              properties:
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Acted"}}
            example: {rows: [{task: "…", act: claimed}]}
          application/x-ndjson: {schema: {type: string, description: One Acted per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/tasks/contact:
    post:
      operationId: openContact
      tags: [tasks]
      x-roles: [officer]
      summary: Get the name, telephone and document for a task, for the officer in charge
      description: Every lookup is audited. Needs an access token even if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [task]
              properties:
                task: {$ref: "#/components/schemas/Task"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {task: "…"}
      responses:
        "200":
          description: The decrypted contact details.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [phone, notes]
                properties:
                  phone: {type: string, description: "The person's telephone, or else the guardian's."}
                  name: {type: string}
                  document:
                    description: The whole document, only for the task of a tube.
                    allOf: [{$ref: "common.yaml#/components/schemas/Document"}]
                  doubtful:
                    type: boolean
                    description: >-
                      The number in `document` cannot be right, so the swab's real owner may still be green. Ask for the
                      right number, and move the swab with `rebind` in nucleic's `POST /v1/corrections`.
                  swab_phone: {type: string, description: "The telephone that was given with the swab, if it differs from `phone`."}
                  guardian:
                    type: object
                    additionalProperties: false
                    required: [phone]
                    properties:
                      name: {type: string}
                      phone: {type: string}
                  incomplete: {type: boolean, description: What was given with swabs could not be read. Ask again for it.}
                  note: {type: string, description: The note from the sender of the row.}
                  notes:
                    type: array
                    description: The officers' notes.
                    items:
                      type: object
                      additionalProperties: false
                      required: [at, operator, note]
                      properties:
                        at: {type: string, format: date-time}
                        operator: {type: string}
                        note: {type: string}
                        reason: {type: string, description: Why a call failed.}
              example:
                phone: "19900000000"
                name: 张示例
                document: {kind: resident, number: "529900199001280017"}
                notes: [{at: "2022-09-05T08:00:00Z", operator: officer-17, note: no answer}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Task: {type: string, maxLength: 64, description: A task id from GET /v1/tasks.}
    TubesToCheck:
      type: integer
      description: >-
        This display is catching up, and has about this many positive tubes of the province left to check. Their tasks
        may be missing or outdated, so `positives_unknown` is set too.
    Ledger:
      type: object
      additionalProperties: false
      required: [division, tubes, overdue, states]
      properties:
        division: {type: string}
        tubes: {type: integer, description: The sum of all states.}
        overdue: {type: integer}
        states: {type: array, items: {$ref: "#/components/schemas/LedgerLine"}}
        positives_unknown: {type: boolean, description: The counts may be incomplete or outdated.}
        tubes_to_check: {$ref: "#/components/schemas/TubesToCheck"}
    LedgerLine:
      type: object
      additionalProperties: false
      required: [state, tubes, overdue]
      properties:
        state:
          type: string
          enum: [stray, awaiting_call, returned, awaiting_swab, awaiting_retest, called, settled, voided]
          description: |
            - `stray`: an office must find out whose result it is.
            - `awaiting_call`: somebody in the tube has yet to be called.
            - `returned`: an officer has returned its task.
            - `awaiting_swab`: it matches no swab, and was reported less than 15 minutes ago.
            - `awaiting_retest`: a pool's members were called, or the result is inconclusive.
            - `called`: the positive person was called.
            - `settled`: it needs no task, for example after retests or a discharge.
            - `voided`: the result was withdrawn or corrected, or the sample was invalid.
        tubes: {type: integer}
        overdue: {type: integer, description: Tubes that have been `stray` or `awaiting_call` for over two hours.}
        oldest:
          type: object
          additionalProperties: false
          required: [tube, division, since]
          properties:
            tube: {type: string}
            division: {type: string}
            since:
              type: string
              format: date-time
              description: When the task began, for `stray` and `awaiting_call`. Otherwise the time of the report.
    Acted:
      type: object
      additionalProperties: false
      required: [task, act]
      properties:
        task: {$ref: "#/components/schemas/Task"}
        act: {type: string, enum: [claimed, handed_on, returned, noted, done, reopened], description: "`reopened` takes back `done`."}
        reason:
          type: string
          enum: [not_in_province, never_there, will_not_say, no_answer, number_dead, too_little_said, other]
          description: Why a lead is returned. With `noted`, why a call failed.
        division: {type: string, description: "With `handed_on`, the division that receives the task."}
        note: {type: string, maxLength: 300, description: "Stored encrypted. The office reads it in the person's record, with its numbers masked."}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
    TaskAct:
      type: object
      additionalProperties: false
      required: [at, task, act, operator]
      properties:
        at: {type: string, format: date-time}
        task: {$ref: "#/components/schemas/Task"}
        act: {type: string, description: "An `act` of POST /v1/tasks/batch, or `taken_over`."}
        reason: {type: string}
        operator: {type: string}
        division: {type: string, description: The division that had the task afterwards.}
        note: {type: string, description: "Only for the officers of `division`, with telephones and ID numbers masked."}
    Tasks:
      type: object
      additionalProperties: false
      required: [tasks, open, overdue, returned]
      properties:
        open: {type: integer, description: "The total number of open tasks, as of a few seconds ago."}
        overdue: {type: integer, description: The number of open items that are overdue.}
        returned: {type: integer}
        next: {type: string, description: Send it as `after` to get the next page. Absent on the last page.}
        positives_unknown: {type: boolean, description: "Positive tubes cannot be read now, so their tasks may be missing."}
        tubes_to_check: {$ref: "#/components/schemas/TubesToCheck"}
        follow_ups_unknown:
          type: boolean
          description: This display node has not finished its first scan since it started, so follow-up tasks are missing.
        tasks: {type: array, items: {$ref: "#/components/schemas/TaskRow"}}
    TaskKind:
      type: string
      enum: [lead, positive, pool, nonresident, household, stray, handover, spared, softened, test, ending, conflict, outside, help, arrival, disease]
      description: |
        The kind of task.

        - `lead`: identify the person behind a telephone number.
        - `positive`: a person's single tube is positive.
        - `pool`: a person in a positive pool needs a single test.
        - `nonresident`: somebody whom another county calls has had a positive swab here.
        - `household`: somebody in this county's register is positive, and the county of the swab calls them.
        - `stray`: it is unclear whom a tube's positive result belongs to.
        - `handover`: another county has restricted or transferred a local resident.
        - `disease`: a result for a disease other than COVID-19 affects a colour, or requires a lab test.
        - `outside`: another province's measure or positive result affects a colour here.
        - `spared`: a release left a new event under the same reference in force.
        - `softened`: a restriction replaced a higher-risk restriction that its author had not seen, or a case has the terms of their contact.
        - `test`: a person who can be released by tests has missed a test.
        - `ending`: a person's restriction ends within a day.
        - `conflict`: a proposal was approved at one carrier and withdrawn at the other, or a change missed a list.
        - `help`: a person has asked for help.
        - `arrival`: a traveller has declared an arrival.
    TaskRow:
      type: object
      additionalProperties: false
      required: [task, kind, state, division, due]
      properties:
        task: {$ref: "#/components/schemas/Task"}
        kind: {$ref: "#/components/schemas/TaskKind"}
        proposal:
          type: string
          description: For a conflict, the proposal. GET /v1/approvals?proposal= returns it, unless the task has `why`.
        why:
          type: string
          enum: [rows_late, rows_kept, sender_withdrew, not_taken, leads_kept, terms_kept, twin_withdrawn, milder_unseen]
          description: The cause of a conflict about a list.
        person: {$ref: "common.yaml#/components/schemas/Person"}
        state: {type: string, enum: [open, claimed, returned]}
        division: {type: string}
        due: {type: string, format: date-time}
        overdue: {type: boolean}
        done: {type: boolean, description: "Only in a person's record: nothing is due now."}
        done_at: {type: string, format: date-time, description: Absent if a call about an earlier positive has closed the task.}
        tests_unknown: {type: boolean, description: "Tests may have released the person, but no middle store is reachable."}
        operator: {type: string, description: The officer in charge.}
        also_claimed_by:
          type: string
          description: Another officer who claimed the task, at the other carrier. The later claim is in charge.
        urgent: {type: boolean, description: The task is an urgent request for help.}
        claimable: {type: boolean, description: "The caller can claim the task, although another officer is in charge."}
        returned: {type: string, description: Why the task was returned.}
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        source: {type: string}
        reference: {type: string}
        reason: {$ref: "common.yaml#/components/schemas/Cause"}
        tube: {type: string}
        sampled_at: {type: string, format: date-time}
        need: {type: string, enum: [medicine, food, care], description: "For a `help` task, what the person needs."}
        disease: {type: string}
        cause: {type: string, enum: [positive, retest, suspicion], description: The cause of a `disease` task.}
        no_swab:
          type: boolean
          description: "For a `stray` task: the result matches no swab, and `sampled_at` is the time of its test."
        swab_too_old: {type: boolean, description: "For a `stray` task: the swab was too old to colour a code when it was tested."}
        lab: {type: string, description: The lab that reported a result without a swab.}
        results_conflict:
          type: boolean
          description: "For a `positive` or `pool` task: the tube has conflicting results rather than a positive result."
        from:
          type: array
          items: {type: string}
          description: For an `arrival` task, where the person came from. `day` and `risk` also describe the arrival.
        day: {type: string}
        risk: {type: string}
        retested:
          type: boolean
          description: >-
            A person from the pool has since given a single swab that is not inconclusive or invalid, and has not waited
            a day for its result.
        pool:
          type: object
          description: Counts of the people in the tube, across all counties.
          properties:
            people: {type: integer}
            called: {type: integer}
            retested: {type: integer}
        name: {type: string}
        phone: {type: string}
