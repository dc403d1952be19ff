tags:
  - {name: areas, description: Risk areas.}
paths:
  /v1/areas:
    get:
      operationId: showAreas
      tags: [areas]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the risk areas that overlap a division, 200 per page
      parameters:
        - {name: division, in: query, description: Defaults to the province., schema: {type: string}}
        - {name: ended, in: query, description: Include areas that ended in the last 14 days., schema: {type: boolean}}
        - {name: after, in: query, description: The `next` value of the previous page., schema: {type: string}}
        - {name: If-None-Match, in: header, schema: {type: string}}
      responses:
        "200":
          description: The result, with an ETag header.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Areas"}
              example:
                edition: {published: "2022-09-05T00:30:00Z", state: fresh, areas: 3}
                stale: false
                areas:
                  - area: f_k5wq2mzt7hxc4bnr3dvj6yplae
                    division: "520103"
                    words: 示例小区3栋
                    grade: high
                    from: "2022-09-05T00:30:00Z"
                    until: "2022-09-12T00:30:00Z"
                    state: in_force
                    source: "520103"
                    revision: 1
                national: []
        "304": {description: Nothing has changed.}
        default: {$ref: "common.yaml#/components/responses/Problem"}
    post:
      operationId: declareArea
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Declare a risk area
      description: >-
        Needs a second person's approval. A risk area changes nobody's colour. `division`, `words` and `from` together
        identify the area. Error codes: area_words, area_division, area_grade, area_times, area_too_large, area_shape,
        area_outside, area_exists, area_ended. Warning: ring_reversed.
      parameters:
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaDeclaration"}
            example: {division: "520103", words: 示例小区3栋, grade: high, from: "2022-09-05T00:30:00Z", until: "2022-09-12T00:30:00Z"}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/areas/cities:
    get:
      operationId: showAreaCities
      tags: [areas]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: List the cities in China that have a risk area
      parameters:
        - {name: If-None-Match, in: header, schema: {type: string}}
      responses:
        "200":
          description: The result, with an ETag header.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AreaCities"}
              example:
                edition: {published: "2022-09-05T00:30:00Z", state: fresh, areas: 3}
                stale: false
                cities: [{province: "510000", name: 成都市, high: 3, medium: 0}]
        "304": {description: Nothing has changed.}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/areas/batch:
    post:
      operationId: declareAreas
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Declare up to 1000 risk areas
      description: Each row is handled as in POST /v1/areas.
      parameters:
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaDeclarations"}
            example:
              rows:
                - {division: "520103", words: 示例小区3栋, grade: high, from: "2022-09-05T00:30:00Z", until: "2022-09-12T00:30:00Z"}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/areas/{area}/regrade:
    post:
      operationId: regradeArea
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Change the grade or the end of an area
      description: >-
        Needs two people from the area's office, or from a higher office. Error codes: area_unknown, area_ended,
        area_changed, area_grade, area_times, area_exists.
      parameters:
        - {name: area, in: path, required: true, schema: {type: string}}
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaRegrade"}
            example: {grade: medium, reason: no new cases for 7 days}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/areas/{area}/lift:
    post:
      operationId: liftArea
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Lift a risk area permanently
      description: >-
        Needs two people from the area's office, or from a higher office. Nobody is released. Error codes: area_unknown,
        area_changed.
      parameters:
        - {name: area, in: path, required: true, schema: {type: string}}
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaLift"}
            example: {reason: no new cases for 10 days}
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/areas/editions:
    post:
      operationId: takeAreaEdition
      tags: [areas]
      x-roles: [officer]
      x-scope: division
      summary: Replace the national list of risk areas with a new version
      description: >-
        Needs two people from the provincial office. Error codes: edition_invalid, edition_outdated, edition_lapsed,
        edition_shrinks.
      parameters:
        - name: preview
          in: query
          description: Return the result that each row would have if approved, and change nothing.
          schema: {type: boolean}
        - $ref: "common.yaml#/components/parameters/IdempotencyKey"
        - $ref: "common.yaml#/components/parameters/Ack"
        - $ref: "common.yaml#/components/parameters/Wait"
      requestBody:
        required: true
        content:
          application/json:
            schema: {$ref: "#/components/schemas/AreaEdition"}
            example:
              published: "2022-09-05T00:30:00Z"
              places: [{province: "510000", city: 成都市, county: 锦江区, grade: high, count: 3}]
      responses:
        "200": {$ref: "common.yaml#/components/responses/Written"}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /v1/areas/file:
    post:
      operationId: readAreaFile
      tags: [areas]
      x-roles: [officer]
      summary: Parse a national list, a table or GeoJSON of up to 4 MiB without storing it
      description: "Error codes: unreadable_file, datum_missing."
      parameters:
        - {name: division, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: grade, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: from, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: until, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
        - {name: datum, in: query, description: The value to use if the file does not have this field., schema: {type: string}}
      requestBody:
        required: true
        content:
          "*/*": {schema: {type: string, format: binary}}
          multipart/form-data:
            schema:
              type: object
              required: [file]
              properties:
                file: {type: string, format: binary}
                columns:
                  type: string
                  description: A JSON object that maps up to 2,000 headers to fields. Map a header or a text to "" to ignore it.
      responses:
        "200":
          description: Either a national edition or rows.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/AreaFile"}
              example:
                rows:
                  - line: 2
                    row:
                      division: "520103"
                      words: 示例小区3栋
                      grade: high
                      from: "2022-09-05T00:30:00Z"
                      until: "2022-09-12T00:30:00Z"
                omitted: 0
        default: {$ref: "common.yaml#/components/responses/Problem"}
components:
  schemas:
    AreaGrade: {type: string, enum: [high, medium]}
    Shape:
      type: object
      additionalProperties: false
      required: [type, coordinates, datum]
      properties:
        type: {type: string, enum: [Polygon, MultiPolygon]}
        coordinates: {type: array, items: {}, description: As in GeoJSON; up to 500 corners.}
        datum: {type: string, enum: [wgs84, gcj02, bd09]}
    AreaDeclaration:
      type: object
      additionalProperties: false
      required: [words, grade, from, until]
      properties:
        division: {$ref: "common.yaml#/components/schemas/Division"}
        words: {type: string, maxLength: 1500}
        shape: {$ref: "#/components/schemas/Shape"}
        grade: {$ref: "#/components/schemas/AreaGrade"}
        from: {$ref: "common.yaml#/components/schemas/Time"}
        until: {$ref: "common.yaml#/components/schemas/Time"}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    AreaDeclarations:
      type: object
      additionalProperties: false
      required: [rows]
      properties:
        rows: {type: array, minItems: 1, maxItems: 1000, items: {$ref: "#/components/schemas/AreaDeclaration"}}
    AreaRegrade:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        grade: {$ref: "#/components/schemas/AreaGrade"}
        until: {$ref: "common.yaml#/components/schemas/Time"}
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        revision: {type: integer, description: The revision that the caller reviewed. Defaults to the current revision.}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    AreaLift:
      type: object
      additionalProperties: false
      required: [reason]
      properties:
        reason: {$ref: "common.yaml#/components/schemas/Sentence"}
        revision: {type: integer, description: The revision that the caller reviewed. Defaults to the current revision.}
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    EditionPlace:
      type: object
      additionalProperties: false
      required: [province, city, grade, count]
      properties:
        province: {$ref: "common.yaml#/components/schemas/Division"}
        city: {type: string}
        county: {type: string}
        grade: {$ref: "#/components/schemas/AreaGrade"}
        count: {type: integer}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        words: {type: array, items: {type: string}}
    AreaEdition:
      type: object
      additionalProperties: false
      required: [published, places]
      properties:
        published: {$ref: "common.yaml#/components/schemas/Time"}
        places: {type: array, maxItems: 10000, items: {$ref: "#/components/schemas/EditionPlace"}}
        confirm:
          type: boolean
          description: Accept the edition even if it has fewer than half as many areas as the previous edition.
        operator: {$ref: "common.yaml#/components/schemas/Operator"}
        approver: {$ref: "common.yaml#/components/schemas/Operator"}
        source: {$ref: "common.yaml#/components/schemas/Division"}
    HeldEdition:
      type: object
      additionalProperties: false
      required: [published, state, areas]
      properties:
        published: {$ref: "common.yaml#/components/schemas/Time"}
        state:
          type: string
          enum: [fresh, old, lapsed]
          description: An edition is `old` after two days. After seven days it is `lapsed`, and no longer applies.
        areas: {type: integer}
    Area:
      type: object
      additionalProperties: false
      required: [area, division, words, grade, from, until, state, source, revision]
      properties:
        area: {type: string}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        words: {type: string, maxLength: 1500}
        shape: {$ref: "#/components/schemas/Shape"}
        grade: {$ref: "#/components/schemas/AreaGrade"}
        from: {$ref: "common.yaml#/components/schemas/Time"}
        until: {$ref: "common.yaml#/components/schemas/Time"}
        state: {type: string, enum: [announced, in_force, ended, lifted]}
        source: {$ref: "common.yaml#/components/schemas/Division"}
        revision: {type: integer}
    Areas:
      type: object
      additionalProperties: false
      required: [stale, areas, national]
      properties:
        edition: {$ref: "#/components/schemas/HeldEdition"}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
        refresh_near_s: {type: integer, description: "The refresh interval, in seconds, for a phone that is near an area."}
        areas: {type: array, items: {$ref: "#/components/schemas/Area"}}
        national: {type: array, items: {$ref: "#/components/schemas/EditionPlace"}}
        next: {type: string}
    AreaCity:
      type: object
      additionalProperties: false
      required: [province, name, high, medium]
      properties:
        province: {$ref: "common.yaml#/components/schemas/Division"}
        name: {type: string}
        division: {$ref: "common.yaml#/components/schemas/Division"}
        high: {type: integer}
        medium: {type: integer}
    AreaCities:
      type: object
      additionalProperties: false
      required: [stale, cities]
      properties:
        edition: {$ref: "#/components/schemas/HeldEdition"}
        stale: {type: boolean, description: Recent decisions from a carrier may be missing.}
        refresh_near_s: {type: integer, description: "The refresh interval, in seconds, for a phone that is near an area."}
        cities: {type: array, items: {$ref: "#/components/schemas/AreaCity"}}
    AreaFileRow:
      type: object
      additionalProperties: false
      required: [line]
      properties:
        line: {type: integer}
        sheet: {type: string}
        row: {type: object, description: A row for /v1/areas/batch.}
        code: {type: string}
        message: {type: string}
        fix: {type: string}
        subject: {type: string}
    AreaFile:
      type: object
      additionalProperties: false
      required: [omitted]
      properties:
        edition: {$ref: "#/components/schemas/AreaEdition"}
        rows: {type: array, items: {$ref: "#/components/schemas/AreaFileRow"}}
        omitted: {type: integer, description: The number of low-risk or lifted entries.}
        notes: {type: array, items: {type: string}}
