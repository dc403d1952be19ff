tags:
  - {name: searches, description: Searches for the contacts of a case.}
paths:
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/searches/{search}/approval:
    post:
      operationId: postSearchesSearchApproval
      tags: [searches]
      x-roles: [approver]
      x-scope: division
      summary: Approve and run a search, and notify the people found
      description: >-
        Error codes: own_proposal, case_unconfirmed, search_lapsed, search_overtaken, search_needs_covid,
        search_needs_province, search_too_wide.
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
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
