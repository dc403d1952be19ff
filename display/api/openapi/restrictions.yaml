tags:
  - {name: restrictions, description: "Restrictions, disease measures and releases."}
paths:
  /v1/restrictions:
    post:
      operationId: restrict
      tags: [restrictions]
      x-roles: [officer, rules]
      x-scope: division
      summary: Restrict a person
      description: The Location header of the response has the URL and id of the restriction.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Restriction"}
            example:
              document: {kind: resident, number: "529900199001280017"}
              reason: close_contact
              evidence: case 12
              source: "520103"
              reference: "2022-0905-01"
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showRestrictions
      tags: [restrictions]
      x-roles: [officer, approver, citizen]
      x-scope: person
      summary: List a person's restrictions, with who imposed them and why
      parameters:
        - $ref: "common.yaml#/components/parameters/PersonQuery"
      responses:
        "200":
          description: The restrictions, including ended and released restrictions.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Restrictions"}
              example:
                person: p_gd3e4bqq4nuofwmx44hom5lbrm
                stale: false
                restrictions:
                  - id: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    state: in_force
                    level: red
                    reason: close_contact
                    evidence: case 12
                    operator: officer-17
                    approver: approver-3
                    source: "520103"
                    scope: province
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    at: "2022-09-05T00:30:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/restrictions/batch:
    post:
      operationId: restrictBatch
      tags: [restrictions]
      x-roles: [officer, rules]
      x-scope: division
      summary: Impose up to 1000 restrictions, with a result for each row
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
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Restriction"}}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  reason: close_contact
                  evidence: case 12
                  source: "520103"
                  reference: "2022-0905-01"
          application/x-ndjson: {schema: {type: string, description: One Restriction per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/releases:
    post:
      operationId: release
      tags: [restrictions]
      x-roles: [officer, rules]
      x-scope: division
      summary: Release a person from specific restrictions
      description: If the release arrives before a restriction that it names, it takes effect when the restriction arrives.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Release"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              restrictions: [f_k5wq2mzt7hxc4bnr3dvj6yplae]
              reason: listed by mistake
              evidence: review 7
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/releases/batch:
    post:
      operationId: releaseBatch
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Release up to 1000 people, with a result for each row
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
                rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/Freeing"}}
            example:
              rows:
                - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                  list: f_k5wq2mzt7hxc4bnr3dvj6yplae
                  reason: listed by mistake
                  evidence: review 7
          application/x-ndjson: {schema: {type: string, description: One Freeing per line.}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/releases/matching:
    post:
      operationId: releaseMatching
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Release everybody who matches a filter
      description: Without `people`, the request only counts the matching people and changes nothing.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [match]
              properties:
                match: {$ref: "#/components/schemas/Match"}
                people:
                  type: integer
                  minimum: 0
                  description: >-
                    The number of people that you expect to release. The request is rejected if the actual number
                    differs.
                reason: {$ref: "common.yaml#/components/schemas/Sentence"}
                evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
            example: {match: {list: f_k5wq2mzt7hxc4bnr3dvj6yplae}, people: 42, reason: the case was ruled out, evidence: review 7}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people, released, failed]
                properties:
                  people: {type: integer, description: The number of matching people.}
                  released: {type: integer}
                  waiting: {type: array, description: Proposals that another person has to approve., items: {type: string}}
                  failed:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person, code, message]
                      properties:
                        person: {$ref: "common.yaml#/components/schemas/Person"}
                        code: {$ref: "common.yaml#/components/schemas/Code"}
                        message: {type: string}
              example: {people: 42, released: 0, waiting: [q_w7hc2nxk5rtb3mzd6vqj4yfpla], failed: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/restricted:
    get:
      operationId: showRestricted
      tags: [restrictions]
      x-roles: [officer, approver]
      summary: List restricted people by place, reason and source
      description: >-
        An office sees the people that it restricts and the people who live in its territory. The lookup of each person
        is audited. People who were released by negative tests are omitted. A short or empty page can still have `next`.
      parameters:
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 1000, default: 1000}}
        - {name: list, in: query, schema: {$ref: "common.yaml#/components/schemas/FactID"}}
        - {name: source, in: query, schema: {$ref: "common.yaml#/components/schemas/Division"}}
        - {name: reference, in: query, schema: {type: string, maxLength: 64}}
        - {name: reason, in: query, schema: {$ref: "common.yaml#/components/schemas/Cause"}}
        - {name: level, in: query, schema: {$ref: "common.yaml#/components/schemas/Level"}}
        - {name: division, in: query, schema: {$ref: "common.yaml#/components/schemas/Division"}}
        - name: after
          in: query
          schema: {$ref: "common.yaml#/components/schemas/Person"}
          description: The `next` value of the previous page.
      responses:
        "200":
          description: Up to 1000 people.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people]
                properties:
                  next: {$ref: "common.yaml#/components/schemas/Person"}
                  people:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [person, restrictions]
                      properties:
                        person: {$ref: "common.yaml#/components/schemas/Person"}
                        division: {type: string}
                        name: {type: string, description: The masked name. Returned only to a caller with an access token.}
                        number:
                          type: string
                          description: The masked document number. Returned only to a caller with an access token.
                        restrictions: {type: array, items: {$ref: "#/components/schemas/HeldRestriction"}}
              example:
                people:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    division: "520103"
                    restrictions:
                      - id: f_k5wq2mzt7hxc4bnr3dvj6yplae
                        state: in_force
                        level: red
                        reason: close_contact
                        evidence: case 12
                        operator: officer-17
                        approver: approver-3
                        source: "520103"
                        scope: province
                        from: "2022-09-05T00:30:00Z"
                        until: "2022-09-12T00:30:00Z"
                        at: "2022-09-05T00:30:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/discharges:
    post:
      operationId: discharge
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Discharge a recovered person, so that a positive test no longer affects the code
      description: >-
        Needs a second person's approval. The result itself is not changed. It must be positive or in conflict, both
        when the discharge is proposed and when it is approved. Without `tube`, one decision covers every positive test
        that the person has when it is proposed, and the response has a row for each. It also releases their
        restrictions as a case (confirmed, asymptomatic or initial_positive) from offices in the caller's territory.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Discharge"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, tube: T2209050001, evidence: discharge note 5}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/measures:
    post:
      operationId: imposeMeasure
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Impose a measure for a disease other than COVID-19
      description: >-
        Needs a second person's approval. The disease file sets the risk level and duration. Error codes:
        disease_unknown, no_outbreak, measure_cause, measure_times, measure_outside, measure_lifted. A measure that is
        approved after its outbreak has ended is accepted with the warning measure_dormant.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Measure"}
            example:
              person: p_gd3e4bqq4nuofwmx44hom5lbrm
              disease: measles
              cause: contact
              evidence: case 12
              from: "2022-09-05T00:30:00Z"
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: List the people under disease measures as of a few seconds ago, 1000 per page
      parameters:
        - name: division
          in: query
          description: Defaults to the division in the access token.
          schema: {$ref: "common.yaml#/components/schemas/Division"}
        - {name: disease, in: query, schema: {type: string}}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
      responses:
        "200":
          description: The measures.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Measures"}
              example:
                measures:
                  - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                    disease: measles
                    cause: contact
                    level: orange
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    division: "520103"
                as_of: "2022-09-05T08:00:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/measures/batch:
    post:
      operationId: imposeMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Impose up to 1000 measures
      description: Each row is handled as in POST /v1/measures.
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
                rows: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/Measure"}}
            example:
              rows:
                - person: p_gd3e4bqq4nuofwmx44hom5lbrm
                  disease: measles
                  cause: contact
                  evidence: case 12
                  from: "2022-09-05T00:30:00Z"
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/measures/lifts:
    post:
      operationId: liftMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Lift a person's measures for a disease, including measures caused by results
      description: >-
        Needs two people with authority over the office of each measure. `cause` and `tube` select specific measures.
        Later measures are not affected. Error code: not_restricted.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/MeasureLift"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, disease: measles, evidence: case 12 was ruled out}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/measures/lifts/batch:
    post:
      operationId: liftManyMeasures
      tags: [restrictions]
      x-roles: [officer]
      x-scope: division
      summary: Lift the measures of up to 1000 people
      description: Each row is handled as in POST /v1/measures/lifts.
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
                rows: {type: array, maxItems: 1000, items: {$ref: "#/components/schemas/MeasureLift"}}
            example: {rows: [{person: p_gd3e4bqq4nuofwmx44hom5lbrm, disease: measles, evidence: case 12 was ruled out}]}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    Measure:
      type: object
      additionalProperties: false
      required: [disease, cause, from, evidence]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        disease: {type: string, example: measles}
        cause: {type: string, example: contact}
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        from: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    MeasureLift:
      type: object
      additionalProperties: false
      required: [disease, evidence]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        disease: {type: string, example: measles}
        cause: {type: string, example: contact}
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        tube: {type: string}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    Measures:
      type: object
      additionalProperties: false
      required: [measures, as_of]
      properties:
        measures: {type: array, items: {$ref: "#/components/schemas/HeldMeasure"}}
        as_of: {type: string, format: date-time}
        next: {type: string}
    HeldMeasure:
      type: object
      additionalProperties: false
      required: [person, disease, cause, from, until, division]
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        name: {type: string, description: Masked.}
        number: {type: string, description: Masked.}
        disease: {type: string}
        cause: {type: string}
        level: {type: string, description: Absent if the person is exempt.}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        division: {type: string}
        tube: {type: string, description: The tube whose result caused the measure.}
    Restriction:
      type: object
      additionalProperties: false
      description: >-
        Send exactly one of `document` and `person`. A manual restriction needs an approver other than the operator. A
        restriction that names a rule and its version needs no approver if its level, reason and duration match the
        rule.
      required: [reason, evidence]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        level:
          type: string
          enum: [yellow, orange, red, purple]
          description: Defaults to the level that the active rule set specifies for the reason.
        reason: {$ref: "common.yaml#/components/schemas/Cause"}
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        rule: {type: string, maxLength: 64}
        rule_version: {type: integer, minimum: 0}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        scope: {type: string, description: "`national`, `province` (the default) or a division code."}
        from: {$ref: "common.yaml#/components/schemas/Time"}
        until:
          type: string
          format: date-time
          description: Defaults to the duration that the active rule set specifies for the reason.
        at: {$ref: "common.yaml#/components/schemas/Time"}
        reference:
          type: string
          maxLength: 64
          description: >-
            The source's own reference number. A person has one restriction per source and reference. The latest row
            applies, and a release closes the reference permanently.
        ends_with:
          type: object
          additionalProperties: false
          description: Lets negative tests end the restriction early. A finding between the negative tests restarts the count.
          required: [negatives]
          properties:
            negatives: {type: integer, minimum: 1, maximum: 10}
            after: {type: string, format: date-time, description: Only swabs taken after this time count. Defaults to `from`.}
            hours_apart: {type: integer, minimum: 0, maximum: 336}
            pools: {type: boolean, description: Negative pooled tests also count.}
    Discharge:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      required: [evidence]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        tube: {type: string, minLength: 4, maxLength: 64, description: Leave it out to record a recovery from all positive tests.}
        sampled_at:
          type: string
          format: date-time
          description: The time of the swab. Defaults to the latest positive swab in the tube.
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        at: {$ref: "common.yaml#/components/schemas/Time"}
    Restrictions:
      type: object
      additionalProperties: false
      required: [person, restrictions, stale]
      properties:
        person: {$ref: "common.yaml#/components/schemas/Person"}
        stale:
          type: boolean
          description: No quorum confirmed that the data is current, so acknowledged writes may be missing.
        masked:
          type: boolean
          description: >-
            The caller rests on a sign-in code or a consent. Of earlier restrictions, it gets only those that have not
            ended, without their texts. It is set whether or not anything was left out.
        restrictions: {type: array, items: {$ref: "#/components/schemas/HeldRestriction"}}
    HeldRestriction:
      type: object
      additionalProperties: false
      required: [id, state, level, reason, evidence, operator, source, scope, from, until, at]
      properties:
        id: {$ref: "common.yaml#/components/schemas/FactID"}
        state: {type: string, enum: [in_force, not_begun, ended, released]}
        level: {$ref: "common.yaml#/components/schemas/Level"}
        reason: {type: string}
        evidence: {type: string}
        rule: {type: string}
        operator: {type: string}
        approver: {type: string}
        source: {type: string}
        scope: {type: string}
        from: {type: string, format: date-time}
        until: {type: string, format: date-time}
        at: {type: string, format: date-time}
        reference: {type: string}
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        released_at: {type: string, format: date-time}
        released_by: {$ref: "common.yaml#/components/schemas/FactID"}
        replaced_at:
          type: string
          format: date-time
          description: When a newer restriction with the same reference replaced this restriction.
        joined:
          $ref: "common.yaml#/components/schemas/Person"
          description: The linked document on which the restriction was imposed.
        shortened_to: {type: string, format: date-time, description: The earlier end that a later rule set gave the restriction.}
        last_contact:
          type: string
          format: date-time
          description: The last exposure, if the list states it. A date is represented by the midnight at its end.
        tests_unknown: {type: boolean, description: "Tests may have ended the restriction, but no middle store is reachable."}
        ends_with:
          type: object
          additionalProperties: false
          required: [negatives, after, hours_apart, pools]
          properties:
            negatives: {type: integer}
            after: {type: string, format: date-time}
            hours_apart: {type: integer}
            pools: {type: boolean}
    Match:
      type: object
      additionalProperties: false
      description: Selects the active restrictions that match all the given fields.
      properties:
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        reference: {type: string, maxLength: 64}
        reason: {$ref: "common.yaml#/components/schemas/Cause"}
        level: {$ref: "common.yaml#/components/schemas/Level"}
        division: {type: string, maxLength: 12, description: "Where the person lives, according to their application or a list."}
    Freeing:
      type: object
      additionalProperties: false
      description: >-
        Send exactly one of `document` and `person`. Without `restrictions`, all the source's restrictions are lifted,
        or only the restrictions that match `list` or `reference`.
      required: [reason, evidence]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        restrictions: {type: array, maxItems: 64, items: {$ref: "common.yaml#/components/schemas/FactID"}}
        list: {$ref: "common.yaml#/components/schemas/FactID"}
        reference: {type: string, maxLength: 64}
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    Release:
      type: object
      additionalProperties: false
      description: Send exactly one of `document` and `person`.
      required: [restrictions, reason, evidence]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        restrictions: {type: array, minItems: 1, maxItems: 64, items: {$ref: "common.yaml#/components/schemas/FactID"}}
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        evidence: {$ref: "common.yaml#/components/schemas/Sentence"}
        rule: {type: string, maxLength: 64}
        rule_version: {type: integer, minimum: 0}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        at: {$ref: "common.yaml#/components/schemas/Time"}
