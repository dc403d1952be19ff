tags:
  - {name: reports, description: Counts and reports.}
paths:
  /v1/figures:
    get:
      operationId: showFigures
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Count people by colour, county and reason
      description: A page covers about 20000 people. Request all pages and add up the counts.
      parameters:
        - name: exact
          in: query
          schema: {type: boolean}
          description: >-
            Return exact counts for the officer's or approver's territory. If access control is enforced, other counts
            below 10 are omitted, and excluded from `people`.
        - name: division
          in: query
          schema: {type: string}
          description: Count only the people in this county or prefecture. Synthetic people are counted only under 529800.
        - name: days
          in: query
          schema: {type: boolean}
          description: Also count swabs by day, for the period that the rules consider.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
      responses:
        "200":
          description: The counts.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people, as_of, figures]
                properties:
                  people: {type: integer, description: The number of people that this page covers.}
                  next: {type: string}
                  as_of: {type: string, format: date-time}
                  least:
                    type: integer
                    description: If access control is enforced, counts below this number must not be published.
                  figures:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, colour, level, reason, nucleic, dosed, people]
                      properties:
                        division: {type: string, description: The county. Empty if unknown.}
                        colour: {$ref: "common.yaml#/components/schemas/Colour"}
                        level: {$ref: "common.yaml#/components/schemas/Level"}
                        reason: {$ref: "common.yaml#/components/schemas/ReasonCode"}
                        nucleic: {type: string}
                        dosed: {type: boolean, description: A dose is recorded.}
                        people: {type: integer}
                  days:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [day, division, what, count]
                      properties:
                        day: {type: string, format: date}
                        division: {type: string}
                        what:
                          type: string
                          enum: [swabs, positive, pool_positive]
                          description: "What is counted: all swabs, positive single swabs, or swabs in positive pools."
                        count: {type: integer}
              example:
                people: 3000
                as_of: "2022-09-05T08:00:00Z"
                figures:
                  - division: "520103"
                    colour: green
                    level: green
                    reason: negative_valid
                    nucleic: negative
                    dosed: true
                    people: 3000
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/figures/history:
    get:
      operationId: showHistory
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Get per-minute figures for up to a month
      description: Each process keeps its own counts. There is no row for a minute in which the process was down.
      parameters:
        - {name: from, in: query, schema: {type: string}, description: Defaults to one hour before `until`.}
        - {name: until, in: query, schema: {type: string}, description: Defaults to now.}
        - name: step
          in: query
          schema: {type: string, example: "5m"}
          description: The interval between rows, such as 1m or 24h. Defaults to one minute.
        - name: division
          in: query
          schema: {$ref: "common.yaml#/components/schemas/Division"}
          description: Report each county of this division separately. If omitted, all counties are added up.
        - name: exact
          in: query
          schema: {type: boolean}
          description: >-
            Return exact counts for the officer's or approver's territory. If access control is enforced, other counts
            are rounded down to tens.
      responses:
        "200":
          description: A row for each step.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [least, rows]
                properties:
                  least: {type: integer, description: A county's counts below this number are omitted.}
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [at, as_of, counts]
                      properties:
                        at: {type: string, format: date-time}
                        as_of:
                          type: string
                          format: date-time
                          description: When the count began or, if earlier, the time up to which test data was available.
                        counts:
                          type: array
                          items:
                            type: object
                            additionalProperties: false
                            required: [division, what, count]
                            properties:
                              division: {type: string, description: County.}
                              what:
                                type: string
                                enum:
                                  [green, yellow, orange, red, restricted, applied, sampled, waiting, positive, dosed,
                                   appeals]
                              reason:
                                type: string
                                description: For a colour, the highest-risk reason. For `restricted`, the risk level.
                              count: {type: integer}
              example:
                least: 10
                rows:
                  - at: "2022-09-05T08:00:00Z"
                    as_of: "2022-09-05T08:00:00Z"
                    counts: [{division: "520103", what: sampled, count: 2750}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/figures/shown:
    get:
      operationId: showCodesShown
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Count the codes that this process has served, for up to a month
      description: >-
        Query every display node with the same `from` and `step`, and add up the counts. There is no row for a step in
        which the process was down.
      parameters:
        - {name: from, in: query, schema: {type: string}, description: Defaults to one hour before `until`.}
        - {name: until, in: query, schema: {type: string}, description: Defaults to now.}
        - name: step
          in: query
          schema: {type: string, example: "5m"}
          description: The interval between rows, such as 1m or 24h. Defaults to one minute.
      responses:
        "200":
          description: A row for each step.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [rows]
                properties:
                  rows:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [at, count]
                      properties:
                        at: {type: string, format: date-time, description: When the step begins.}
                        count: {type: integer}
              example: {rows: [{at: "2022-09-05T08:00:00Z", count: 8400}]}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/reports/evening:
    get:
      operationId: showReport
      tags: [reports]
      x-roles: [officer, approver, operator]
      summary: Get the daily report of restricted people, with the changes since the previous day
      description: >-
        In every line, last + gained - freed = now. A page covers about 20000 people. Request all pages with the same
        `edition` and add up the counts. Only the first page has `work`.
      parameters:
        - name: exact
          in: query
          schema: {type: boolean}
          description: >-
            Return exact counts for the officer's or approver's territory. If access control is enforced, other counts
            are rounded down to tens.
        - name: hour
          in: query
          schema: {type: integer, minimum: 0, maximum: 23, default: 18}
          description: The daily cut-off hour in China Standard Time. The latest completed report is returned.
        - {name: edition, in: query, schema: {type: string, format: date-time}, description: The cut-off time of the report.}
        - name: division
          in: query
          schema: {$ref: "common.yaml#/components/schemas/Division"}
          description: A county is broken down by township. Larger divisions are broken down by county.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
      responses:
        "200":
          description: Lines by division and level.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [edition, last, lines, work]
                properties:
                  positives_unknown:
                    type: boolean
                    description: Positive tubes cannot be read now, so their tasks may be missing.
                  tubes_to_check: {$ref: "tasks.yaml#/components/schemas/TubesToCheck"}
                  follow_ups_unknown:
                    type: boolean
                    description: >-
                      This display node has not finished its first scan since it started, so follow-up tasks are
                      missing.
                  edition: {type: string, format: date-time}
                  last: {type: string, format: date-time}
                  next: {type: string}
                  lines:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, level, last, gained, freed, now]
                      properties:
                        division: {type: string, description: Empty if unknown.}
                        level: {$ref: "common.yaml#/components/schemas/Level"}
                        last: {type: integer}
                        gained:
                          type: object
                          additionalProperties: {type: integer}
                          description: >-
                            The number of newly restricted people, by cause. other_level counts people who moved from
                            another line.
                        freed:
                          type: object
                          additionalProperties: {type: integer}
                          description: >-
                            The number of released people, by date, test, decision, appeal or rules (a new rule set
                            shortened the restriction). other_level counts people who moved to another line.
                        now: {type: integer}
                  work:
                    type: array
                    description: The officers' current pending work.
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, kind, open, overdue, returned]
                      properties:
                        division: {type: string}
                        kind:
                          type: string
                          enum:
                            [appeals, leads, positives, pools, strays, handovers, spareds, softeneds, tests, endings,
                             conflicts, outsides, arrivals, helps, nonresidents, households]
                          description: >-
                            `tests` counts people who missed a test. `endings` counts restrictions that end within a
                            day.
                        open: {type: integer}
                        overdue: {type: integer, description: The number of open items that are overdue.}
                        returned: {type: integer, description: The number of leads for which nobody was identified.}
              example:
                edition: "2022-09-05T10:00:00Z"
                last: "2022-09-04T10:00:00Z"
                lines: [{division: "520103", level: red, last: 100, gained: {close_contact: 40}, freed: {date: 20}, now: 120}]
                work: [{division: "520103", kind: appeals, open: 10, overdue: 0, returned: 0}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/reports/unusual:
    get:
      operationId: showUnusual
      tags: [reports]
      x-roles: [officer, approver, auditor]
      summary: List staff who have read unusually many people, and offices that restrict many people from elsewhere
      responses:
        "200":
          description: What lies in the caller's territory.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [readers, as_of, offices]
                properties:
                  readers:
                    type: array
                    description: >-
                      The unusual hours of the last week, the newest first. The counts of all processes are added, so a
                      person who was looked up at two processes counts twice.
                    items:
                      type: object
                      additionalProperties: false
                      required: [principal, hour, people, outsiders, sign_in_codes, refused]
                      properties:
                        principal: {type: string}
                        division: {type: string, description: The grant's territory or its site's county. Absent for the whole province.}
                        hour: {type: string, format: date-time}
                        people: {type: integer}
                        outsiders: {type: integer, description: The people who live outside the grant's territory.}
                        sign_in_codes: {type: integer}
                        refused: {type: integer, description: The requests that were over an hourly limit.}
                  silent: {type: array, items: {type: string}, description: The processes whose counts are missing.}
                  as_of:
                    type: string
                    format: date-time
                    nullable: true
                    description: The time of the scan that found the offices. Null until this process has finished its first scan.
                  offices:
                    type: array
                    description: The offices that restrict at least 100 people who live outside their county or territory.
                    items:
                      type: object
                      additionalProperties: false
                      required: [source, people]
                      properties:
                        source: {type: string}
                        people: {type: integer}
              example:
                readers: [{principal: zhang.wei, division: "520523", hour: "2022-09-05T07:00:00Z", people: 10000, outsiders: 10000, sign_in_codes: 0, refused: 3}]
                as_of: "2022-09-05T08:00:00Z"
                offices: [{source: "520523", people: 1317}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/reports/unequal:
    get:
      operationId: showUnequal
      tags: [reports]
      x-roles: [officer, approver, auditor]
      summary: List groups of people who got different risk levels on the same evidence
      description: >-
        One office restricted the people of each group on the same day, for the same reason and on the same evidence.
        Either a level is wrong, or the evidence does not explain the difference.
      responses:
        "200":
          description: The result of the last full scan.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [as_of, groups]
                properties:
                  as_of:
                    type: string
                    format: date-time
                    nullable: true
                    description: Null until this process has finished its first full scan.
                  groups:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [source, reason, evidence, day, levels, example]
                      properties:
                        source: {type: string}
                        reference: {type: string}
                        reason: {$ref: "common.yaml#/components/schemas/Cause"}
                        evidence: {type: string}
                        day: {type: string}
                        levels:
                          type: object
                          additionalProperties: {type: integer}
                          description: The number of people at each risk level.
                        example: {$ref: "common.yaml#/components/schemas/Person"}
              example:
                as_of: "2022-09-05T08:00:00Z"
                groups:
                  - source: "520103"
                    reason: close_contact
                    evidence: case 12
                    day: "2022-09-05"
                    levels: {red: 40, orange: 2}
                    example: p_gd3e4bqq4nuofwmx44hom5lbrm
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/reports/offices:
    get:
      operationId: showOffices
      tags: [reports]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Count the people that each office restricts, by reason
      description: >-
        The report is public, so that anybody can see why offices restrict people. If access control is enforced, counts
        are rounded down to tens.
      responses:
        "200":
          description: The result of the last full scan.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [as_of, least, offices]
                properties:
                  as_of:
                    type: string
                    format: date-time
                    nullable: true
                    description: Null until this process has finished its first full scan.
                  least: {type: integer, description: Counts below this number are omitted.}
                  offices:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [office, reason, people]
                      properties:
                        office: {type: string, description: The office's division.}
                        reason: {$ref: "common.yaml#/components/schemas/Cause"}
                        people: {type: integer}
                  marked:
                    type: array
                    description: >-
                      The number of people that each office restricts at a higher risk level, or for longer, than the
                      rules specify.
                    items:
                      type: object
                      additionalProperties: false
                      required: [office, people]
                      properties:
                        office: {type: string}
                        people: {type: integer}
              example:
                as_of: "2022-09-05T08:00:00Z"
                least: 10
                offices: [{office: "520103", reason: close_contact, people: 120}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/runs:
    get:
      operationId: showRuns
      tags: [reports]
      x-roles: [sre]
      summary: List the drill and load test reports on this process's host
      responses:
        "200":
          description: The latest hundred runs, newest first.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [runs]
                properties:
                  runs:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [kind, name, verdict, held, ended_at, folder]
                      properties:
                        kind: {type: string, enum: [drill, load]}
                        name: {type: string, description: The name of the drill or load profile.}
                        verdict: {type: string, description: "The verdict, as worded in the report."}
                        held: {type: boolean, description: Whether the run had the expected outcome.}
                        ended_at: {type: string, format: date-time}
                        folder: {type: string, description: Identifies the report.}
              example:
                runs:
                  - {kind: drill, name: carrier-lost, verdict: held, held: true, ended_at: "2022-09-05T08:00:00Z", folder: "…"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/runs/report:
    get:
      operationId: showRun
      tags: [reports]
      x-roles: [sre]
      summary: Get the report of a drill or load test
      parameters:
        - {name: kind, in: query, required: true, schema: {type: string, enum: [drill, load]}}
        - {name: folder, in: query, required: true, schema: {type: string}, description: The `folder` value from GET /v1/runs.}
      responses:
        "200": {description: A self-contained HTML page.}
        default: {$ref: "common.yaml#/components/responses/Problem"}
