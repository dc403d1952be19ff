tags:
  - {name: outbreaks, description: Diseases and outbreaks.}
paths:
  /v1/diseases:
    post:
      operationId: publishDisease
      tags: [outbreaks]
      x-roles: [operator]
      x-scope: division
      summary: Publish a version of a disease file
      description: "Needs two provincial operators. Error codes: disease_invalid, which lists every problem, and disease_changed."
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DiseaseDraft"}
            examples: {typical: {$ref: "#/components/examples/DiseaseDraft"}}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showDiseases
      tags: [outbreaks]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the published diseases, each with the version in force
      responses:
        "200":
          description: The diseases.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Diseases"}
              example:
                diseases:
                  - id: measles
                    name: {zh: 麻疹, en: Measles}
                    edition: 1
                    published_at: "2022-09-05T00:30:00Z"
                    outbreak: false
                    file:
                      id: measles
                      name: {zh: 麻疹, en: Measles}
                      tests:
                        - id: igm
                          name: {zh: 麻疹IgM抗体, en: measles IgM}
                          codes: ["35276-5", "21503-8"]
                          strain: any
                          positive: infection
                          negative_proves: false
                          words: [麻疹IgM]
                      measures:
                        positive: {level: red, hours: 120}
                        retest: {level: orange, hours: 120}
                        case: {name: {zh: 病例, en: case}, level: red, hours: 120}
                        contact: {name: {zh: 密切接触者, en: close contact}, level: orange, hours: 528}
                stale: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/diseases/what-if:
    post:
      operationId: tryDisease
      tags: [outbreaks]
      x-roles: [operator]
      x-scope: division
      summary: Validate a disease file, and preview its changes and their effect on colours
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/DiseaseDraft"}
            examples: {typical: {$ref: "#/components/examples/DiseaseDraft"}}
      responses:
        "200":
          description: The preview. Nothing was changed.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/DiseaseTrial"}
              example:
                disease: measles
                edition: 2
                changes: [{path: measures.case.hours, from: "96", to: "120"}]
                what_if: {outbreak: false, turned: []}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/outbreaks:
    post:
      operationId: declareOutbreak
      tags: [outbreaks]
      x-roles: [officer]
      x-scope: division
      summary: Declare an outbreak of a disease in the province, a city or a county
      description: >-
        Needs two people from an office that covers the division. The outbreak begins when it is approved. Error codes:
        disease_unknown, outbreak_territory, outbreak_times, outbreak_exists, outbreak_changed.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutbreakDecision"}
            example: {disease: measles, division: "520103", until: "2022-09-12T00:30:00Z", reason: cases in two schools}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showOutbreaks
      tags: [outbreaks]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List outbreaks with their declarations, renewals and endings, active outbreaks first
      responses:
        "200":
          description: The outbreaks.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Outbreaks"}
              example:
                outbreaks:
                  - disease: measles
                    name: {zh: 麻疹, en: Measles}
                    division: "520103"
                    state: in_force
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    decisions:
                      - act: declared
                        at: "2022-09-05T00:30:00Z"
                        until: "2022-09-12T00:30:00Z"
                        source: "520103"
                        reason: cases in two schools
                stale: false
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/outbreaks/renewals:
    post:
      operationId: renewOutbreak
      tags: [outbreaks]
      x-roles: [officer]
      x-scope: division
      summary: Extend an active outbreak to a date within 90 days
      description: >-
        Needs two people from the office that declared the outbreak, or from a higher office. Error codes: no_outbreak,
        outbreak_times, outbreak_changed.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutbreakDecision"}
            example: {disease: measles, division: "520103", until: "2022-09-12T00:30:00Z", reason: cases in two schools}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/outbreaks/endings:
    post:
      operationId: endOutbreak
      tags: [outbreaks]
      x-roles: [officer]
      x-scope: division
      summary: End an outbreak now
      description: >-
        The request is the same as for a renewal, without `until`. Ending covid-19 for the province ends the initial
        outbreak, which was never declared. A repeated request is rejected (no_outbreak) while the disease has an
        outbreak in an enclosing or enclosed division.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/OutbreakDecision"}
            example: {disease: measles, division: "520103", reason: no new cases for 42 days}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    DiseaseDraft:
      type: object
      additionalProperties: false
      required: [disease]
      properties:
        disease: {type: object, description: "The file, as docs/features/diseases.md describes it."}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
    Diseases:
      type: object
      additionalProperties: false
      required: [diseases, stale]
      properties:
        diseases: {type: array, items: {$ref: "#/components/schemas/Disease"}}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
    Disease:
      type: object
      additionalProperties: false
      required: [id, name, edition, published_at, outbreak, file]
      properties:
        id: {type: string}
        name: {$ref: "common.yaml#/components/schemas/Text"}
        edition: {type: integer}
        published_at: {type: string, format: date-time}
        outbreak: {type: boolean, description: The disease has an active outbreak somewhere in the province.}
        contested: {type: boolean, description: The other carrier published a different version during a network partition.}
        ambiguous:
          type: array
          items: {type: string}
          description: Codes and words that another disease also uses since a network partition. They identify neither disease.
        file: {type: object}
    DiseaseTrial:
      type: object
      additionalProperties: false
      required: [disease, edition, changes, what_if]
      properties:
        disease: {type: string}
        edition: {type: integer}
        changes: {type: array, items: {type: object}, description: The same format as `changes` in ProposedRow.}
        what_if: {$ref: "#/components/schemas/DiseaseWhatIf"}
    DiseaseWhatIf:
      type: object
      additionalProperties: false
      required: [outbreak, turned]
      properties:
        outbreak:
          type: boolean
          description: The disease has an active outbreak. Without an outbreak, it affects nobody's colour.
        unknown: {type: boolean, description: Some people could not be evaluated.}
        turned:
          type: array
          items:
            type: object
            properties:
              from: {type: string}
              from_level: {type: string}
              to: {type: string}
              to_level: {type: string}
              people: {type: integer}
    OutbreakDecision:
      type: object
      additionalProperties: false
      required: [disease, reason]
      properties:
        disease: {type: string, example: measles}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        until: {$ref: "common.yaml#/components/schemas/Time"}
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    Outbreaks:
      type: object
      additionalProperties: false
      required: [outbreaks, stale]
      properties:
        outbreaks: {type: array, items: {$ref: "#/components/schemas/Outbreak"}}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
    Outbreak:
      type: object
      additionalProperties: false
      required: [disease, name, division, state, decisions]
      properties:
        disease: {type: string}
        name: {$ref: "common.yaml#/components/schemas/Text"}
        division: {type: string}
        place: {type: string, description: The name of the division.}
        state: {type: string, enum: [in_force, ended, lapsed]}
        from: {type: string, format: date-time, description: Absent for the initial COVID-19 outbreak.}
        until: {type: string, format: date-time, description: Absent while the initial COVID-19 outbreak lasts.}
        decisions:
          type: array
          items:
            type: object
            required: [act, at, source, reason]
            properties:
              act: {type: string, enum: [declared, renewed, ended]}
              at: {type: string}
              until: {type: string}
              source: {type: string}
              reason: {type: string}
  examples:
    DiseaseDraft:
      value:
        disease:
          id: measles
          name: {zh: 麻疹, en: Measles}
          tests:
            - id: igm
              name: {zh: 麻疹IgM抗体, en: measles IgM}
              codes: ["35276-5", "21503-8"]
              strain: any
              positive: infection
              negative_proves: false
              words: [麻疹IgM]
          measures:
            positive: {level: red, hours: 120}
            retest: {level: orange, hours: 120}
            case: {name: {zh: 病例, en: case}, level: red, hours: 120}
            contact: {name: {zh: 密切接触者, en: close contact}, level: orange, hours: 528}
