tags:
  - {name: rules, description: The rule sets that determine colours.}
paths:
  /v1/rule-sets:
    post:
      operationId: publish
      tags: [rules]
      x-roles: [operator]
      x-scope: division
      summary: Publish a rule set with its effective date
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
              required: [rule_set]
              properties:
                rule_set: {$ref: "#/components/schemas/RuleSet"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
                at: {$ref: "common.yaml#/components/schemas/Time"}
            examples: {typical: {$ref: "#/components/examples/RuleSetDraft"}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showRuleSets
      tags: [rules]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List all rule sets, ordered by effective date
      parameters:
        - name: changes
          in: query
          schema: {type: boolean}
          description: Include the differences between each rule set and the rule set that it replaces.
      responses:
        "200":
          description: The rule sets; exactly one is active.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/RuleSets"}
              example:
                stale: false
                rule_sets:
                  - ref: guizhou@0
                    effective_from: "1970-01-01T00:00:00Z"
                    state: in_force
                    active: true
                    contested: false
                    rule_set:
                      name: guizhou
                      version: 0
                      effective_from: "1970-01-01T00:00:00Z"
                      validity: {hours: 72, counted_from: sampled}
                      unproven: green
                      pool_positive: {level: orange, hours: 336}
                      positive: {level: red, hours: 336}
                      conflict: {level: orange, hours: 336}
                      inconclusive: {level: yellow, hours: 72}
                      symptoms: {level: yellow, hours: 72}
                      contact: {level: yellow, hours: 168}
                      data:
                        fresh_seconds: 900
                        trusted_seconds: 86400
                        blind_level: yellow
                        blind_colour: yellow
                        blind_word: {zh: 数据暂缺, en: Data missing}
                        stale_mark: {zh: "（数据非最新）", en: " (not the newest data)"}
                      restrictions:
                        confirmed: {level: purple, hours: 672}
                        asymptomatic: {level: purple, hours: 672}
                        initial_positive: {level: red, hours: 72}
                        close_contact: {level: red, hours: 504}
                        secondary_contact: {level: red, hours: 168}
                        entrant: {level: red, hours: 504}
                        spacetime: {level: yellow, hours: 336}
                        sealed_zone: {level: red, hours: 336}
                        control_zone: {level: orange, hours: 336}
                        risk_area: {level: orange, hours: 336}
                        symptomatic: {level: yellow, hours: 72}
                        recovered: {level: orange, hours: 336}
                        missed_test: {level: yellow, hours: 120}
                      display:
                        green: {colour: green, word: {zh: 绿码, en: Green}}
                        yellow: {colour: green, managed: true, word: {zh: 绿码（纳入管理）, en: "Green, under management"}}
                        orange: {colour: orange, word: {zh: 橙码, en: Orange}}
                        red: {colour: red, word: {zh: 红码, en: Red}}
                        purple: {colour: red, word: {zh: 红码, en: Red}}
                      words: {}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/rule-sets/withdrawal:
    post:
      operationId: takeBack
      tags: [rules]
      x-roles: [operator]
      x-scope: division
      summary: Revert a rule set
      description: >-
        Needs a second person's approval. The latest earlier rule set that was never reverted is published again, and
        shortened restrictions regain their original length. A rule set that has not started is cancelled and has no
        effect. If access control is enforced, the same proposal cancels every later scheduled rule set that contains
        one of the reverted changes (details.calls_off).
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
              required: [rule_set]
              properties:
                rule_set: {type: string, example: guizhou@3, description: A rule set that is in force or scheduled.}
                effective_from:
                  type: string
                  format: date-time
                  description: >-
                    The rule set's start. If access control is enforced, it is required to choose between two rule sets
                    with the same contested version.
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
                approver: {$ref: "common.yaml#/components/schemas/Operator"}
                source: {$ref: "common.yaml#/components/schemas/Division"}
                at: {$ref: "common.yaml#/components/schemas/Time"}
            example: {rule_set: guizhou@1}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/rule-sets/what-if:
    post:
      operationId: whatIf
      tags: [rules]
      x-roles: [officer, operator]
      summary: Preview the effect of a draft rule set on current codes
      description: >-
        Nothing is changed. A page covers about 20000 people. Request all pages and add up the counts. If access control
        is enforced, counts are exact for an officer's own territory, and rounded down to tens elsewhere.
      parameters:
        - name: division
          in: query
          schema: {type: string}
          description: Count only the people in this county or prefecture. Synthetic people are counted only under 529800.
        - {name: after, in: query, schema: {type: string}, description: The `next` value of the previous page.}
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              required: [rule_set]
              properties:
                rule_set: {$ref: "#/components/schemas/RuleSet"}
            examples: {typical: {$ref: "#/components/examples/RuleSetDraft"}}
      responses:
        "200":
          description: The number of people for each change of colour.
          content:
            application/json:
              schema:
                type: object
                additionalProperties: false
                required: [people, as_of, turned, colours]
                properties:
                  people: {type: integer, description: The number of people that this page covers.}
                  next: {type: string}
                  as_of: {type: string, format: date-time}
                  least:
                    type: integer
                    description: If access control is enforced, counts below this number must not be published.
                  colours:
                    type: object
                    additionalProperties: {type: integer}
                    description: The number of people with each colour under the draft.
                  turned:
                    type: array
                    items:
                      type: object
                      additionalProperties: false
                      required: [division, reason, from, from_level, to, to_level, people]
                      properties:
                        division:
                          type: string
                          description: >-
                            The county. Empty if the county is unknown, and for the total that was rounded off the
                            counties' counts.
                        reason: {$ref: "common.yaml#/components/schemas/ReasonCode"}
                        from: {$ref: "common.yaml#/components/schemas/Colour"}
                        from_level: {$ref: "common.yaml#/components/schemas/Level"}
                        to: {$ref: "common.yaml#/components/schemas/Colour"}
                        to_level: {$ref: "common.yaml#/components/schemas/Level"}
                        people: {type: integer}
              example:
                people: 3000
                as_of: "2022-09-05T08:00:00Z"
                colours: {green: 2960, yellow: 40}
                turned:
                  - division: "520103"
                    reason: negative_expired
                    from: green
                    from_level: green
                    to: yellow
                    to_level: yellow
                    people: 40
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    RuleSet:
      type: object
      description: The rules that determine colours. Unknown fields are rejected.
      additionalProperties: false
      required:
        [name, version, effective_from, validity, unproven, pool_positive, positive, conflict, inconclusive, symptoms,
         contact, data, restrictions, display]
      properties:
        name: {type: string, pattern: "^[a-z0-9-]{1,32}$"}
        version: {type: integer, minimum: 0, description: Version 0 is the built-in rule set.}
        effective_from: {type: string, format: date-time}
        validity:
          type: object
          additionalProperties: false
          required: [hours, counted_from]
          properties:
            hours: {type: integer, minimum: 1}
            counted_from: {type: string, enum: [sampled, received, reported]}
        unproven: {$ref: "common.yaml#/components/schemas/Level"}
        pool_positive: {$ref: "#/components/schemas/Lasting"}
        positive: {$ref: "#/components/schemas/Lasting"}
        conflict: {$ref: "#/components/schemas/Lasting"}
        inconclusive: {$ref: "#/components/schemas/Lasting"}
        symptoms: {$ref: "#/components/schemas/Lasting"}
        contact: {$ref: "#/components/schemas/Lasting"}
        data:
          type: object
          additionalProperties: false
          required: [fresh_seconds, trusted_seconds, blind_level, blind_colour, blind_word, stale_mark]
          properties:
            fresh_seconds:
              type: integer
              minimum: 1
              description: If any carrier's data is older than this, the code is marked as stale.
            trusted_seconds:
              type: integer
              minimum: 1
              description: If every carrier's data is older than this, the code is never green.
            blind_level: {$ref: "common.yaml#/components/schemas/Level"}
            blind_colour: {$ref: "common.yaml#/components/schemas/Colour"}
            blind_word: {$ref: "common.yaml#/components/schemas/Text"}
            stale_mark: {$ref: "common.yaml#/components/schemas/Text"}
        restrictions:
          type: object
          description: The default level and duration for each reason.
          additionalProperties: {$ref: "#/components/schemas/Lasting"}
        display:
          type: object
          description: What is displayed for each risk level.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [colour, word]
            properties:
              colour: {$ref: "common.yaml#/components/schemas/Colour"}
              word: {$ref: "common.yaml#/components/schemas/Text"}
              managed: {type: boolean}
        words:
          type: object
          description: Texts that replace the built-in text of a reason.
          additionalProperties: {$ref: "common.yaml#/components/schemas/Text"}
        measures:
          type: object
          description: What a person must do, by reason.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [order]
            properties:
              order: {$ref: "common.yaml#/components/schemas/Text"}
              test_days:
                type: array
                description: >-
                  The days on which a test is due. The restriction begins on day 1. A swab counts until the next test
                  day begins.
                maxItems: 32
                items: {type: integer, minimum: 1, maximum: 366}
              hours_apart: {type: integer, minimum: 0, maximum: 336, description: The minimum hours between two swabs that count.}
        shorten:
          type: object
          description: >-
            By reason, the maximum hours for restrictions imposed before this rule set began. 0 ends them immediately.
            No restriction is extended.
          additionalProperties: {type: integer, minimum: 0}
        takes_back:
          type: string
          example: guizhou@3
          description: The rule set that this rule set reverts. Restrictions that it shortened regain their original length.
        trips:
          type: object
          description: Settings of the trip card, and instructions for arriving travellers in `zh` and `en`.
          properties:
            card_days: {type: integer, minimum: 1, maximum: 14}
            no_stars: {type: boolean}
            from_high: {type: object}
            from_medium: {type: object}
            from_elsewhere: {type: object}
        validity_in_tokens: {type: boolean, description: "Whether QR tokens state a test's remaining validity. If absent, they do so for tests older than 124 hours."}
        grace: {$ref: "common.yaml#/components/schemas/Grace"}
        area_refresh:
          type: object
          description: Refresh intervals for the phones of people who live near a risk area.
          properties:
            township_seconds: {type: integer, minimum: 5, maximum: 30}
            county_seconds: {type: integer, minimum: 5, maximum: 30}
        offices:
          type: object
          description: >-
            The office responsible for restrictions, by division. A division without an office uses the office of the
            enclosing division.
          additionalProperties:
            type: object
            additionalProperties: false
            required: [name, telephone]
            properties:
              name: {$ref: "common.yaml#/components/schemas/Text"}
              telephone: {type: string, pattern: "^[+0-9 -]{3,32}$"}
    Lasting:
      type: object
      additionalProperties: false
      required: [level, hours]
      properties:
        level: {$ref: "common.yaml#/components/schemas/Level"}
        hours: {type: integer, minimum: 1}
    RuleSets:
      type: object
      additionalProperties: false
      required: [rule_sets, stale]
      properties:
        stale: {type: boolean}
        rule_sets:
          type: array
          items:
            type: object
            additionalProperties: false
            required: [ref, effective_from, state, active, contested, rule_set]
            properties:
              id: {$ref: "common.yaml#/components/schemas/FactID"}
              ref: {type: string}
              effective_from: {type: string, format: date-time}
              state:
                type: string
                enum: [in_force, scheduled, past, taken_back, unknown]
                description: "`unknown` means that the rule set is from a newer release, and never applies on this node."
              active: {type: boolean}
              contested:
                type: boolean
                description: >-
                  The other carrier published a different rule set with the same version. The first rule set listed
                  applies.
              operator: {type: string}
              approver: {type: string}
              source: {type: string}
              published_at: {type: string, format: date-time}
              revives:
                type: string
                example: guizhou@1
                description: >-
                  This active or scheduled rule set contains a change from the named rule set, which the other carrier
                  reverted during a network partition.
              without:
                type: string
                example: guizhou@1
                description: >-
                  A rule set that the other carrier reverted during a network partition. This rule set was published
                  with those changes, but is applied and shown without them.
              with:
                type: string
                example: guizhou@2
                description: >-
                  A rule set that the other carrier published during a network partition, and whose changes this rule
                  set keeps.
              changes:
                type: array
                items: {type: object}
                description: Present with changes=true, in the same format as in ProposedRow.
              rule_set: {$ref: "#/components/schemas/RuleSet"}
  examples:
    RuleSetDraft:
      value:
        rule_set:
          name: guizhou
          version: 1
          effective_from: "2022-09-05T08:00:00Z"
          validity: {hours: 48, counted_from: sampled}
          unproven: green
          pool_positive: {level: orange, hours: 336}
          positive: {level: red, hours: 336}
          conflict: {level: orange, hours: 336}
          inconclusive: {level: yellow, hours: 72}
          symptoms: {level: yellow, hours: 72}
          contact: {level: yellow, hours: 168}
          data:
            fresh_seconds: 900
            trusted_seconds: 86400
            blind_level: yellow
            blind_colour: yellow
            blind_word: {zh: 数据暂缺, en: Data missing}
            stale_mark: {zh: "（数据非最新）", en: " (not the newest data)"}
          restrictions:
            confirmed: {level: purple, hours: 672}
            asymptomatic: {level: purple, hours: 672}
            initial_positive: {level: red, hours: 72}
            close_contact: {level: red, hours: 504}
            secondary_contact: {level: red, hours: 168}
            entrant: {level: red, hours: 504}
            spacetime: {level: yellow, hours: 336}
            sealed_zone: {level: red, hours: 336}
            control_zone: {level: orange, hours: 336}
            risk_area: {level: orange, hours: 336}
            symptomatic: {level: yellow, hours: 72}
            recovered: {level: orange, hours: 336}
            missed_test: {level: yellow, hours: 120}
          display:
            green: {colour: green, word: {zh: 绿码, en: Green}}
            yellow: {colour: green, managed: true, word: {zh: 绿码（纳入管理）, en: "Green, under management"}}
            orange: {colour: orange, word: {zh: 橙码, en: Orange}}
            red: {colour: red, word: {zh: 红码, en: Red}}
            purple: {colour: red, word: {zh: 红码, en: Red}}
          words: {}
