tags:
  - {name: vehicles, description: Vehicle passes.}
paths:
  /v1/vehicles:
    post:
      operationId: applyForVehicle
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Apply for a vehicle pass
      description: >-
        A driver who applies also agrees to the pass. The Location header ends with the id of the pass. Error codes:
        vehicle_plate, vehicle_route, vehicle_dates, vehicle_crew, vehicle_ended, too_many_vehicles.
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApplication"}
            example:
              document: {kind: resident, number: "529900199001280017"}
              plate: 贵A00000
              origin: "520111"
              destination: "520302"
              from: "2022-09-05"
              until: "2022-09-12"
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: vehiclesOfPerson
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: List a person's vehicle passes, limited for an officer to their territory
      parameters:
        - {name: person, in: query, required: true, schema: {$ref: "common.yaml#/components/schemas/Person"}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VehiclePasses"}
              example:
                passes:
                  - pass: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    plate: 贵A00000
                    origin: "520111"
                    destination: "520302"
                    from: "2022-09-05"
                    until: "2022-09-12"
                    state: awaits_office
                    crew: [{agreed: true}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/batch:
    post:
      operationId: applyForVehicles
      tags: [vehicles]
      x-roles: [officer]
      x-scope: division
      summary: Apply for many vehicle passes
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApplications"}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  plate: 贵A00000
                  origin: "520111"
                  destination: "520302"
                  from: "2022-09-05"
                  until: "2022-09-12"
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/check:
    post:
      operationId: checkVehicleApplications
      tags: [vehicles]
      x-roles: [officer]
      x-scope: division
      summary: Validate vehicle pass applications without storing them
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApplications"}
            example:
              rows:
                - document: {kind: resident, number: "529900199001280017"}
                  plate: 贵A00000
                  origin: "520111"
                  destination: "520302"
                  from: "2022-09-05"
                  until: "2022-09-12"
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/office:
    get:
      operationId: vehiclesOfOffice
      tags: [vehicles]
      x-roles: [officer, approver]
      x-scope: division
      summary: List a territory's vehicle passes by county, latest expiry first
      parameters:
        - {name: division, in: query, schema: {type: string}}
        - {name: pass, in: query, schema: {type: string}}
        - {name: after, in: query, schema: {type: string}}
        - {name: limit, in: query, schema: {type: integer, minimum: 1, maximum: 500}}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VehiclePasses"}
              example:
                passes:
                  - pass: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    plate: 贵A00000
                    origin: "520111"
                    destination: "520302"
                    from: "2022-09-05"
                    until: "2022-09-12"
                    state: awaits_office
                    crew: [{agreed: true}]
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/{pass}/agreement:
    post:
      operationId: agreeToVehicle
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Allow checks of a vehicle pass to read a crew member's code
      description: "Error codes: vehicle_unknown, vehicle_ended."
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleMember"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/{pass}/withdrawal:
    post:
      operationId: withdrawFromVehicle
      tags: [vehicles]
      x-roles: [officer, citizen, community]
      x-scope: person
      summary: Decline or leave a vehicle pass, which ends the pass
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleMember"}
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/{pass}/approval:
    post:
      operationId: approveVehicle
      tags: [vehicles]
      x-roles: [approver]
      x-scope: division
      summary: Approve a vehicle pass
      description: "Error codes: vehicle_awaits_crew, vehicle_own, vehicle_ended."
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleApproval"}
            example: {operator: approver-3}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/{pass}/revocation:
    post:
      operationId: revokeVehicle
      tags: [vehicles]
      x-roles: [officer, approver]
      x-scope: division
      summary: Refuse or revoke a vehicle pass permanently
      parameters:
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
        - {name: pass, in: path, required: true, schema: {type: string, pattern: "^f_[a-z2-7]{26}$"}}
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleRevocation"}
            example: {reason: the trip was cancelled}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/vehicles/verify:
    post:
      operationId: verifyVehicle
      tags: [vehicles]
      x-roles: [gate]
      summary: Verify a vehicle pass against its dates and the crew's current codes, storing nothing
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/VehicleQuestion"}
            example: {token: "…", negative_within_h: 48}
      responses:
        "200":
          description: The result.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/VehicleVerdict"}
              example:
                instruction: pass
                sheet: {plate: 贵A00000, origin: "520111", destination: "520302", from: "2022-09-05", until: "2022-09-12"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    VehicleApplication:
      type: object
      additionalProperties: false
      required: [plate, origin, destination, from, until]
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        mate: {$ref: "#/components/schemas/VehicleMate"}
        second_mate: {$ref: "#/components/schemas/VehicleMate"}
        plate: {type: string}
        origin: {$ref: "common.yaml#/components/schemas/Division"}
        destination: {$ref: "common.yaml#/components/schemas/Division"}
        from: {type: string, description: "The first day, such as 2022-04-20."}
        until: {type: string, description: The last day.}
        via: {type: string, maxLength: 100}
        cargo: {type: string, maxLength: 100}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    VehicleMate:
      type: object
      additionalProperties: false
      required: [number]
      properties:
        kind: {type: string, description: The same values as in Document. Defaults to resident.}
        number: {type: string}
        country: {type: string}
    VehicleApplications:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        rows: {type: array, items: {$ref: "#/components/schemas/VehicleApplication"}}
    VehicleMember:
      type: object
      additionalProperties: false
      properties:
        document: {$ref: "common.yaml#/components/schemas/Document"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    VehicleApproval:
      type: object
      additionalProperties: false
      properties:
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    VehicleRevocation:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {type: string, description: The crew can read the reason.}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    VehiclePasses:
      type: object
      additionalProperties: false
      required: [passes]
      properties:
        passes: {type: array, items: {$ref: "#/components/schemas/VehiclePass"}}
        masked:
          type: boolean
          description: >-
            The caller rests on a sign-in code or a consent. Passes that ended earlier are left out. It is set whether
            or not anything was left out.
        next: {type: string}
    VehiclePass:
      type: object
      additionalProperties: false
      required: [pass, state, crew]
      properties:
        pass: {type: string}
        plate: {type: string}
        origin: {$ref: "common.yaml#/components/schemas/Division"}
        destination: {$ref: "common.yaml#/components/schemas/Division"}
        from: {type: string, description: "The first day, such as 2022-04-20."}
        until: {type: string, description: The last day.}
        via: {type: string, maxLength: 100}
        cargo: {type: string, maxLength: 100}
        office: {$ref: "common.yaml#/components/schemas/Division"}
        state: {type: string, enum: [awaits_crew, awaits_office, approved, revoked, withdrawn, expired]}
        reason: {type: string}
        crew: {type: array, items: {$ref: "#/components/schemas/VehicleCrew"}}
        token: {type: string, description: The QR token on the printed pass. Present while the pass is known to be approved.}
    VehicleCrew:
      type: object
      additionalProperties: false
      properties:
        number: {type: string, description: Masked.}
        own: {type: boolean}
        agreed: {type: boolean}
        entered_by: {type: string}
    VehicleQuestion:
      type: object
      additionalProperties: false
      required: [token]
      properties:
        token: {type: string}
        place: {$ref: "common.yaml#/components/schemas/Division"}
        negative_within_h: {type: integer, minimum: 0, maximum: 65535}
        valid_test: {type: boolean, description: Require a negative test that is valid under the rule set.}
    VehicleVerdict:
      type: object
      additionalProperties: false
      required: [instruction]
      properties:
        instruction: {type: string, enum: [pass, ask, stop]}
        reason:
          type: string
          enum: [crew_code, crew_test, unknown, revoked, withdrawn, expired, not_yet_valid, malformed, unknown_key, bad_signature]
        sheet: {$ref: "#/components/schemas/VehicleSheet"}
    VehicleSheet:
      type: object
      additionalProperties: false
      properties:
        plate: {type: string}
        origin: {$ref: "common.yaml#/components/schemas/Division"}
        destination: {$ref: "common.yaml#/components/schemas/Division"}
        from: {type: string, description: "The first day, such as 2022-04-20."}
        until: {type: string, description: The last day.}
        crew: {type: string, description: The last characters of the crew's document numbers.}
