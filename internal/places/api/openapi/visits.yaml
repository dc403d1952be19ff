tags:
  - {name: visits, description: "Venues, posters and visits."}
paths:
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
              schema: {$ref: "common.yaml#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
              schema: {$ref: "common.yaml#/components/schemas/Rows"}
              example: {accepted: 1, duplicate: 0, conflict: 0, rejected: 0, rows: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
              schema: {$ref: "common.yaml#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
        default: {$ref: "common.yaml#/components/responses/Problem"}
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
              schema: {$ref: "common.yaml#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/visits:
    post:
      operationId: postVisits
      tags: [visits]
      x-roles: [citizen]
      x-scope: person
      summary: Record a poster scan or a position, for people who have consented
      description: >-
        Error codes: no_outbreak, visit_needs_covid, not_agreed, poster_invalid, diary_only, position_unusable,
        time_out_of_range, too_many_visits.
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
              schema: {$ref: "common.yaml#/components/schemas/Written"}
              example: {level: committed, recorded: 1}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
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
