tags:
  - {name: sessions, description: Citizens' sign-in.}
paths:
  /v1/slips:
    post:
      operationId: issueSlip
      tags: [sessions]
      x-roles: [booth, officer]
      x-scope: person
      summary: Issue a one-time sign-in code, after checking the person's document
      description: >-
        The sign-in code (`slip`) opens one session for this document within a day. An officer cannot issue a code for a
        person who has applied or is restricted in another county; an entry in its register is no obstacle. The request
        is audited. Needs an access token even if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [document]
              additionalProperties: false
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                operator: {$ref: "common.yaml#/components/schemas/Operator"}
            example: {document: {kind: resident, number: "529900199001280017"}}
      responses:
        "200":
          description: The sign-in code. It cannot be retrieved again.
          content:
            application/json:
              schema:
                type: object
                required: [person, slip, until]
                properties:
                  person: {$ref: "common.yaml#/components/schemas/Person"}
                  slip: {type: string, example: "0412-7730-5518-2096"}
                  doubtful: {type: boolean, description: The document number is not a valid number.}
                  until: {$ref: "common.yaml#/components/schemas/Time"}
              example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, slip: "0412-7730-5518-2096", until: "2022-09-06T00:30:00Z"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sessions/verified:
    post:
      operationId: signInVerified
      tags: [sessions]
      x-roles: [realname]
      summary: Sign in somebody whose document a real-name service has verified
      description: >-
        With `secret`, the request opens a session for the device that stores the secret, and is safe to repeat. Without
        `secret`, the access token serves for ten minutes in the same way as a token from the identity provider. The
        request is audited. Needs an access token even if access control is not enforced.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [document]
              additionalProperties: false
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                secret: {type: string, minLength: 22, maxLength: 64, description: At least 128 random bits.}
                name: {type: string, maxLength: 150}
                phone: {type: string, maxLength: 32}
                division:
                  type: string
                  description: >-
                    The code of the home's county or township. With `name`, a home in the province makes the sign-in an
                    application, unless the person or an officer has entered one.
            example: {document: {kind: resident, number: "529900199001280017"}, secret: u3Jx9QvT1mZk7RbW5cHn2A}
      responses:
        "200":
          description: The citizen's access token.
          content:
            application/json:
              schema:
                type: object
                required: [person, pass]
                properties:
                  person: {$ref: "common.yaml#/components/schemas/Person"}
                  pass: {type: string}
                  owner: {$ref: "common.yaml#/components/schemas/Person"}
                  holder: {type: string, description: The same as in the response of POST /v1/sessions.}
                  until: {$ref: "common.yaml#/components/schemas/Time"}
              example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, pass: eyJhbGciOi…}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sessions:
    post:
      operationId: openSession
      tags: [sessions]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Sign a person in on a device, for a year
      description: >-
        Prove the identity with a sign-in code (`slip`), or with an access token obtained through the identity provider
        in the last ten minutes. No proof is needed for a ward for whom the device's owner has consent, or for a
        guardian_child under the owner's resident number. A missing proof fails with slip_needed. Repeating the request
        with the same secret changes nothing.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [secret]
              additionalProperties: false
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                slip: {type: string}
                owner:
                  type: string
                  description: The pseudonym of the first person on the device. Defaults to the person who is signing in.
                secret:
                  type: string
                  description: "22 to 64 characters with at least 128 random bits. The device generates and stores it."
            example:
              document: {kind: resident, number: "529900199001280017"}
              slip: "0412-7730-5518-2096"
              secret: u3Jx9QvT1mZk7RbW5cHn2A
      responses:
        "200":
          description: An access token for the person and the owner, valid for 15 minutes.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SessionToken"}
              example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, pass: eyJhbGciOi…}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    get:
      operationId: showSessions
      tags: [sessions]
      x-roles: [officer, citizen]
      x-scope: person
      summary: List a person's latest 100 sessions
      parameters:
        - $ref: "common.yaml#/components/parameters/PersonQuery"
      responses:
        "200":
          description: The sessions, the newest first.
          content:
            application/json:
              schema:
                type: object
                required: [sessions]
                properties:
                  more:
                    type: integer
                    description: The number of older sessions that are not listed. Ending `others` also ends these sessions.
                  unconfirmed:
                    type: boolean
                    description: The other carrier has been unreachable, and may have sessions that are not listed.
                  sessions:
                    type: array
                    items:
                      type: object
                      required: [session, current, platform, proof, at, until]
                      properties:
                        session: {$ref: "common.yaml#/components/schemas/FactID"}
                        current: {type: boolean, description: The session is on the caller's device.}
                        platform: {type: string, example: iPhone}
                        proof: {type: string, enum: [slip, provider, guardian]}
                        issuer: {type: string, description: Who issued the sign-in code.}
                        at: {$ref: "common.yaml#/components/schemas/Time"}
                        until: {$ref: "common.yaml#/components/schemas/Time"}
              example:
                sessions:
                  - session: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    current: true
                    platform: iPhone
                    proof: slip
                    at: "2022-09-05T00:30:00Z"
                    until: "2023-09-05T00:30:00Z"
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sessions/passes:
    post:
      operationId: renewSession
      tags: [sessions]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Renew the access token of a signed-in person
      description: A session that has ended is refused with pass_revoked.
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [owner, secret, person]
              additionalProperties: false
              properties:
                owner: {type: string}
                secret: {type: string}
                person: {$ref: "common.yaml#/components/schemas/Person"}
            example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, secret: u3Jx9QvT1mZk7RbW5cHn2A}
      responses:
        "200":
          description: The access token.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/SessionToken"}
              example: {owner: p_gd3e4bqq4nuofwmx44hom5lbrm, person: p_gd3e4bqq4nuofwmx44hom5lbrm, pass: eyJhbGciOi…}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/sessions/endings:
    post:
      operationId: endSessions
      tags: [sessions]
      x-roles: [officer, citizen]
      x-scope: person
      summary: Sign a person out on this device or on other devices
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [session]
              additionalProperties: false
              properties:
                document: {$ref: "common.yaml#/components/schemas/Document"}
                person: {$ref: "common.yaml#/components/schemas/Person"}
                session:
                  type: string
                  description: >-
                    A session id, `current` for the caller's device, or `others` for all other devices. For an officer,
                    `others` ends all sessions.
            example: {person: p_gd3e4bqq4nuofwmx44hom5lbrm, session: others}
      responses:
        "200":
          description: The number of ended sessions.
          content:
            application/json:
              schema:
                type: object
                required: [ended]
                properties:
                  ended: {type: integer}
                  doubtful: {type: boolean, description: The document number is not a valid number.}
                  unconfirmed:
                    type: boolean
                    description: The other carrier has not confirmed the change, so the sessions may still be valid there.
              example: {ended: 1}
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    SessionToken:
      type: object
      required: [owner, person, pass]
      properties:
        owner: {$ref: "common.yaml#/components/schemas/Person"}
        person: {$ref: "common.yaml#/components/schemas/Person"}
        pass: {type: string}
        holder: {type: string, description: The same as in the response of /v1/persons/resolve.}
