# Code generated from openapi/*.yaml by `make api`. DO NOT EDIT.
openapi: 3.0.3
info:
  title: Qianma places
  version: "1"
  description: >-
    Trips, venue visits and contact searches. Any node accepts any request. Dates have the form 2022-09-05, in China Standard Time. Writes accept ack=replicated and `wait`, and are safe to retry. Idempotency-Key is not stored. While no outbreak is active, each row of stays, passengers and venues is rejected with no_outbreak. Visits, consents, poster checks, searches, search approvals, the trip card and its sources then fail with no_outbreak and status 422.
security:
  - accessToken: []
tags:
  - {name: access, description: "Grants, access tokens and the audit log."}
  - {name: operations, description: "Status, metrics and health checks."}
  - {name: privacy, description: Retention and deletion of personal data.}
  - {name: searches, description: Searches for the contacts of a case.}
  - {name: trips, description: The trip card and its data sources.}
  - {name: visits, description: "Venues, posters and visits."}
paths:
  /openapi.yaml:
    get:
      operationId: contract
      tags: [operations]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: This OpenAPI document
      responses:
        "200": {description: "OpenAPI 3, in YAML."}
  /v1/days:
    get:
      operationId: getDays
      tags: [privacy]
      x-roles: [operator, sre]
      summary: List the days for which this process has an encryption key
      parameters:
        - name: all
          in: query
          description: Query every places process. The response can be up to a second old.
          schema: {type: boolean}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Days"}
              example: {days: ["2022-09-04", "2022-09-05"], overdue: 0}
        default: {$ref: "#/components/responses/Problem"}
  /v1/days/confirmation:
    post:
      operationId: postDaysConfirmation
      tags: [privacy]
      x-roles: [operator]
      x-scope: division
      summary: Confirm the date, which destroys overdue keys
      description: "Error codes: clock_differs."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [today]
              properties:
                today: {type: string}
            example: {today: "2022-09-05"}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Days"}
              example: {days: ["2022-09-04", "2022-09-05"], overdue: 0}
        default: {$ref: "#/components/responses/Problem"}
  /v1/found:
    get:
      operationId: getFound
      tags: [searches]
      x-roles: [citizen]
      x-scope: person
      summary: List the searches that found a person
      parameters:
        - {name: person, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  found: {type: array, items: {$ref: "#/components/schemas/Found"}}
              example: {found: [{search: s_…, office: "520103", day: "2022-09-05", as: venue}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches:
    post:
      operationId: postSearches
      tags: [searches]
      x-roles: [officer]
      x-scope: division
      summary: Request a search for the people who were near a case
      description: "Error codes: case_unconfirmed, search_needs_covid."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                person: {type: string}
                document: {type: object}
                source: {type: string}
                metres: {type: integer}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, metres: 800}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Search"}
              example:
                search: s_…
                source: "520103"
                operator: officer-17
                at: "2022-09-05T06:00:00Z"
                state: waiting
                metres: 800
        default: {$ref: "#/components/responses/Problem"}
    get:
      operationId: getSearches
      tags: [searches]
      x-roles: [officer, approver]
      x-scope: division
      summary: List the searches of the last 14 days, newest first
      parameters:
        - {name: state, in: query, schema: {type: string, enum: [waiting, lapsed, partial, done]}}
        - {name: person, in: query, description: Only the searches for this case. The request is audited., schema: {type: string}}
        - {name: after, in: query, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  searches: {type: array, items: {$ref: "#/components/schemas/Search"}}
                  next: {type: string}
              example:
                searches:
                  - {search: s_…, source: "520103", operator: officer-17, at: "2022-09-05T06:00:00Z", state: waiting, metres: 800}
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches/{search}:
    get:
      operationId: getSearchesSearch
      tags: [searches]
      x-roles: [officer, approver]
      x-scope: division
      summary: Get a search, with its case and counts
      parameters:
        - {name: search, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Search"}
              example:
                search: s_…
                source: "520103"
                operator: officer-17
                at: "2022-09-05T06:00:00Z"
                state: done
                metres: 800
                approver: approver-3
                ran_at: "2022-09-05T08:00:00Z"
                found: 4
                case: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, sampled_at: "2022-09-05T00:30:00Z", stands: true}
                stays: [{stay: "…", day: "2022-09-05", kind: hotel, people: 4}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches/{search}/approval:
    post:
      operationId: postSearchesSearchApproval
      tags: [searches]
      x-roles: [approver]
      x-scope: division
      summary: Approve and run a search, and notify the people found
      description: >-
        Error codes: own_proposal, case_unconfirmed, search_lapsed, search_overtaken, search_needs_covid, search_needs_province, search_too_wide.
      parameters:
        - {name: search, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {type: object}
            example: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Search"}
              example:
                search: s_…
                source: "520103"
                operator: officer-17
                at: "2022-09-05T06:00:00Z"
                state: done
                metres: 800
                approver: approver-3
                ran_at: "2022-09-05T08:00:00Z"
                found: 4
                case: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, sampled_at: "2022-09-05T00:30:00Z", stands: true}
                stays: [{stay: "…", day: "2022-09-05", kind: hotel, people: 4}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/searches/{search}/list:
    post:
      operationId: postSearchesSearchList
      tags: [searches]
      x-roles: [officer]
      x-scope: division
      summary: Get the request bodies for display's /v1/lists and /v1/lists/rows/batch
      description: "Error codes: search_unapproved, case_unconfirmed, position_is_no_contact."
      parameters:
        - {name: search, in: path, required: true, schema: {type: string}}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              properties:
                without: {type: array, items: {type: string}}
                close: {type: array, items: {type: string}}
            example: {}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Listing"}
              example:
                list: {source: "520103", reference: "…", reason: spacetime}
                rows:
                  - {person: p_m2xk7vd5qjw3hzr6tnb4cyfa2e, reason: spacetime, last_contact: "2022-09-05T00:30:00Z", proof: "…"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/reports/searches:
    get:
      operationId: getReportsSearches
      tags: [searches]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Count searches, people found and refusals by office
      parameters:
        - {name: month, in: query, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  month: {type: string}
                  offices: {type: array, items: {$ref: "#/components/schemas/Office"}}
              example: {month: "2022-09", offices: [{office: "520103", searches: 3, found: 40, refused: 0}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stays/batch:
    post:
      operationId: postStaysBatch
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Upload up to 1,000 stays, each a person's day in a city
      description: "Error codes: no_outbreak, city_unknown, day_out_of_range, erased."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Stay"}}
            example: {rows: [{document: {kind: resident, number: "529900199001280017"}, day: "2022-09-05", city: 成都}]}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/stays/check:
    post:
      operationId: postStaysCheck
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Validate a batch without storing it
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Stay"}}
            example: {rows: [{document: {kind: resident, number: "529900199001280017"}, day: "2022-09-05", city: 成都}]}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/passengers/batch:
    post:
      operationId: postPassengersBatch
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Upload up to 1,000 journeys
      description: "Error codes: city_unknown, day_out_of_range, erased."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Passenger"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  day: "2022-09-05"
                  means: rail
                  service: G8631
                  from: 成都东
                  to: 贵阳北
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/passengers/check:
    post:
      operationId: postPassengersCheck
      tags: [trips]
      x-roles: [feeder]
      x-scope: site
      summary: Validate a batch without storing it
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Passenger"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  day: "2022-09-05"
                  means: rail
                  service: G8631
                  from: 成都东
                  to: 贵阳北
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/trips:
    get:
      operationId: getTrips
      tags: [trips]
      x-roles: [citizen]
      x-scope: person
      summary: Get a person's trip card
      parameters:
        - {name: person, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Card"}
              example:
                days: 14
                at: "2022-09-05T08:00:00Z"
                cities: [{code: "510100", name: 成都市, risk: high, trips: [{day: "2022-09-05", kind: mobile, source: 示例电信}]}]
                sources: [{kind: mobile, name: 示例电信, missing: ["2022-09-01"]}]
        default: {$ref: "#/components/responses/Problem"}
  /v1/trips/disputes:
    post:
      operationId: postTripsDisputes
      tags: [trips]
      x-roles: [citizen]
      x-scope: person
      summary: Dispute a city on the trip card, up to a given day
      description: "Error codes: not_found."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [city]
              properties:
                person: {type: string}
                document: {type: object}
                city: {type: string}
                through: {type: string}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, city: 成都, through: "2022-09-05"}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "#/components/responses/Problem"}
  /v1/trips/sources:
    get:
      operationId: getTripsSources
      tags: [trips]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the sources of trip data, with the days that they have not sent
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  sources: {type: array, items: {$ref: "#/components/schemas/Source"}}
              example: {sources: [{kind: mobile, name: 示例电信, missing: ["2022-09-01"]}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/divisions:
    get:
      operationId: getDivisions
      tags: [trips]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the cities of a province, or the townships of a county in Guizhou
      parameters:
        - {name: in, in: query, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  divisions:
                    type: array
                    items:
                      type: object
                      properties:
                        code: {type: string}
                        name: {type: string}
              example: {divisions: [{code: "510100", name: 成都市}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/venues/batch:
    post:
      operationId: postVenuesBatch
      tags: [visits]
      x-roles: [officer]
      x-scope: division
      summary: Upload up to 1,000 venues
      description: "Error codes: division_unknown, poster_ended, venue_code_taken, venue_corrected, venue_repeated."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Venue"}}
            example: {rows: [{division: "520103", venue: INN-001, name: 示例客栈, kind: hotel, until: "2023-09-05"}]}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/venues/check:
    post:
      operationId: postVenuesCheck
      tags: [visits]
      x-roles: [officer]
      x-scope: division
      summary: Validate a batch without storing it
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [rows]
              properties:
                rows: {type: array, items: {$ref: "#/components/schemas/Venue"}}
            example: {rows: [{division: "520103", venue: INN-001, name: 示例客栈, kind: hotel, until: "2023-09-05"}]}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "#/components/responses/Problem"}
  /v1/venues:
    get:
      operationId: getVenues
      tags: [visits]
      x-roles: [officer]
      x-scope: division
      summary: List venues and their posters
      parameters:
        - {name: division, in: query, schema: {type: string}}
        - {name: q, in: query, schema: {type: string}}
        - {name: after, in: query, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  venues: {type: array, items: {$ref: "#/components/schemas/Venue"}}
                  next: {type: string}
              example: {venues: [{division: "520103", venue: INN-001, name: 示例客栈, kind: hotel, until: "2023-09-05", poster: "…"}]}
        default: {$ref: "#/components/responses/Problem"}
  /v1/venues/end:
    post:
      operationId: postVenuesEnd
      tags: [visits]
      x-roles: [officer]
      x-scope: division
      summary: End a venue's poster permanently
      description: "Error codes: not_found."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [venue, until]
              properties:
                division: {type: string}
                venue: {type: string}
                until: {type: string}
            example: {division: "520103", venue: INN-001, until: "2023-09-05"}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "#/components/responses/Problem"}
  /v1/posters/check:
    post:
      operationId: postPostersCheck
      tags: [visits]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Look up a poster without recording a visit
      description: "Error codes: poster_invalid."
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [poster]
              properties:
                poster: {type: string}
            example: {poster: "…"}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Venue"}
              example: {division: "520103", venue: INN-001, name: 示例客栈, kind: hotel, until: "2023-09-05"}
        default: {$ref: "#/components/responses/Problem"}
  /v1/visits/consent:
    get:
      operationId: getVisitsConsent
      tags: [visits]
      x-roles: [citizen]
      x-scope: person
      summary: Get a person's consent to the recording of visits
      parameters:
        - {name: person, in: query, required: true, schema: {type: string}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                properties:
                  agreed: {type: array, items: {type: string}}
                  revision: {type: integer}
              example: {agreed: [venues], revision: 1}
        default: {$ref: "#/components/responses/Problem"}
    post:
      operationId: postVisitsConsent
      tags: [visits]
      x-roles: [citizen]
      x-scope: person
      summary: Give consent, quoting the current revision, or withdraw it
      description: "Error codes: no_outbreak, consent_changed."
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Consent"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, purpose: venues, agreed: true, revision: 0}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "#/components/responses/Problem"}
  /v1/visits:
    post:
      operationId: postVisits
      tags: [visits]
      x-roles: [citizen]
      x-scope: person
      summary: Record a poster scan or a position, for people who have consented
      description: >-
        Error codes: no_outbreak, visit_needs_covid, not_agreed, poster_invalid, diary_only, position_unusable, time_out_of_range, too_many_visits.
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Visit"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, poster: "…"}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "#/components/responses/Problem"}
components:
  securitySchemes:
    accessToken:
      type: http
      scheme: bearer
      description: An access token (a pass) with one of the roles in the operation's x-roles.
  responses:
    Problem:
      description: An error. Nothing was changed, unless the code is unknown_outcome.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Problem"}
          example:
            code: role_forbidden
            message: no role of the access token may do this
            fix: see x-roles in /openapi.yaml for who may, and use an access token with such a role
            side: client
  schemas:
    Written:
      type: object
      properties:
        level: {type: string, enum: [committed, replicated]}
        recorded: {type: integer}
    Rows:
      type: object
      properties:
        accepted: {type: integer}
        duplicate: {type: integer}
        conflict: {type: integer}
        rejected: {type: integer}
        rows: {type: array, items: {type: object}}
        receipt: {type: object}
    Problem:
      type: object
      properties:
        code: {type: string}
        message: {type: string}
        fix: {type: string}
        side: {type: string}
    Days:
      type: object
      properties:
        days: {type: array, items: {type: string}}
        overdue: {type: integer, description: The number of overdue keys on this process.}
        silent: {type: array, items: {type: string}, description: Unreachable processes.}
        keeping: {type: array, items: {type: string}, description: Processes that have an overdue key.}
    Search:
      type: object
      properties:
        search: {type: string}
        source: {type: string}
        operator: {type: string}
        approver: {type: string}
        at: {type: string}
        ran_at: {type: string}
        state: {type: string, enum: [waiting, lapsed, partial, done]}
        metres: {type: integer}
        found: {type: integer}
        case:
          type: object
          properties:
            person: {type: string}
            name: {type: string}
            sampled_at: {type: string}
            stands: {type: boolean}
            unsearched: {type: integer, description: The number of linked documents that were not searched.}
        stays:
          type: array
          items:
            type: object
            properties:
              stay: {type: string}
              day: {type: string}
              kind: {type: string}
              people: {type: integer}
    Listing:
      type: object
      properties:
        list: {type: object}
        partial: {type: boolean, description: "The search is partial, so people may be missing."}
        rows:
          type: array
          items:
            type: object
            properties:
              person: {type: string}
              reason: {type: string}
              last_contact: {type: string}
              proof: {type: string}
    Found:
      type: object
      properties:
        search: {type: string}
        office: {type: string}
        day: {type: string}
        as: {type: string, enum: [venue, position, case]}
    Office:
      type: object
      properties:
        office: {type: string}
        searches: {type: integer}
        found: {type: integer}
        refused: {type: integer}
    Stay:
      type: object
      properties:
        person: {type: string}
        document: {type: object}
        source: {type: string}
        day: {type: string}
        city: {type: string}
        sim: {type: string}
    Passenger:
      type: object
      properties:
        person: {type: string}
        document: {type: object}
        source: {type: string}
        day: {type: string}
        from: {type: string}
        to: {type: string}
        service: {type: string}
        means: {type: string, enum: [rail, air]}
    Source:
      type: object
      properties:
        kind: {type: string, enum: [mobile, rail, air]}
        name: {type: string}
        no_data_since: {type: string}
        missing: {type: array, items: {type: string}}
    Trip:
      type: object
      properties:
        day: {type: string}
        city: {type: string}
        kind: {type: string}
        source: {type: string}
        detail: {type: string}
        disputed: {type: boolean}
    City:
      type: object
      properties:
        code: {type: string}
        name: {type: string}
        risk: {type: string, enum: [high, medium, none, unknown]}
        disputed: {type: boolean}
        trips: {type: array, items: {$ref: "#/components/schemas/Trip"}}
    Card:
      type: object
      properties:
        days: {type: integer}
        at: {type: string}
        cities: {type: array, items: {$ref: "#/components/schemas/City"}}
        no_visits: {type: boolean, description: "No COVID-19 outbreak is active, so phones must not send visits."}
        withheld_before:
          type: string
          description: The first day shown, if access by a sign-in code or a recent consent does not cover earlier days.
        sources: {type: array, items: {$ref: "#/components/schemas/Source"}}
    Venue:
      type: object
      properties:
        division: {type: string}
        venue: {type: string}
        name: {type: string}
        until: {type: string}
        kind:
          type: string
          enum: [shop, market, restaurant, transport, leisure, school, workplace, hotel, other, worship, clinic, law_office]
        minutes: {type: integer}
        poster: {type: string, readOnly: true}
    Position:
      type: object
      properties:
        lat: {type: number}
        lon: {type: number}
        datum: {type: string, enum: [wgs84, gcj02, bd09]}
        accuracy: {type: number, maximum: 200}
    Visit:
      type: object
      properties:
        person: {type: string}
        document: {type: object}
        with: {type: array, items: {type: string}}
        at: {type: string}
        poster: {type: string}
        position: {$ref: "#/components/schemas/Position"}
    Consent:
      type: object
      properties:
        person: {type: string}
        document: {type: object}
        purpose: {type: string, enum: [venues, position]}
        agreed: {type: boolean}
        revision: {type: integer}
