tags:
  - {name: pages, description: Web pages and their assets.}
paths:
  /v1/templates:
    get:
      operationId: getTemplate
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Get an empty workbook for a kind of file
      parameters:
        - name: kind
          in: query
          required: true
          schema:
            type: string
            enum:
              [areas, doses, excuses, leads, liftings, measures, passengers, people, pupils, registrations,
               restrictions, results, sites, stays, vehicles, venues]
      responses:
        "200": {description: "The workbook, .xlsx."}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /outbreaks:
    get:
      operationId: showOutbreaksPage
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Get the list of outbreaks as a page without scripts
      responses:
        "200":
          description: The page.
          content:
            text/html: {schema: {type: string}}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /:
    get:
      operationId: showPage
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that shows a code and refreshes it
      responses:
        "200": {description: The HTML page.}
  /gate:
    get:
      operationId: showGate
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that checks codes and documents
      responses:
        "200": {description: The HTML page.}
  /booth:
    get:
      operationId: showBooth
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that binds swabs to people, with or without a network
      responses:
        "200": {description: The HTML page.}
  /lab:
    get:
      operationId: showLab
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page on which a lab uploads a results file and fixes its errors
      responses:
        "200": {description: The HTML page.}
  /upload:
    get:
      operationId: showUpload
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page on which a clinic uploads its doses, and a teacher checks a class
      responses:
        "200": {description: The HTML page.}
  /office:
    get:
      operationId: showOffice
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page for disease control, with lists of people and one person's restrictions
      responses:
        "200": {description: The HTML page.}
  /ops:
    get:
      operationId: showOperations
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: The operations dashboard
      responses:
        "200": {description: The HTML page.}
  /sw.js:
    get:
      operationId: showWorker
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: The service worker that keeps the pages available offline
      responses:
        "200": {description: The script.}
  /plain/sign-in:
    post:
      operationId: signInPlain
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: Open a cookie-based session for a browser without scripts
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              required: [kind, number]
              properties:
                kind: {type: string}
                number: {type: string}
                country: {type: string}
                slip: {type: string}
      responses:
        "303": {description: The person's code.}
        default: {description: "The form, with an error message."}
  /plain/sign-out:
    post:
      operationId: signOutPlain
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: End the sessions in the cookie or, with others, the owner's sessions on other devices
      requestBody:
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              properties:
                others: {type: string}
      responses:
        "303": {description: The form.}
        default: {description: "The page, with a confirmation or an error message."}
  /plain:
    get:
      operationId: showPlainForm
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A page that needs no script, for old browsers
      parameters:
        - {name: "n", in: query, schema: {type: integer}, description: "Which person in the cookie to show, counting from 1."}
        - {name: add, in: query, allowEmptyValue: true, schema: {type: string}, description: Show the form for adding a person.}
        - name: why
          in: query
          allowEmptyValue: true
          schema: {type: string}
          description: Show the reasons that concern other diseases, without a QR code.
      responses:
        "200": {description: "An HTML page with the signed-in person's code, or with the sign-in form."}
        default: {description: "The form, with an error message."}
    post:
      operationId: showPlainCode
      tags: [pages]
      x-roles: [officer, citizen]
      x-scope: person
      summary: A code in plain HTML
      parameters:
        - name: why
          in: query
          allowEmptyValue: true
          schema: {type: string}
          description: Show the reasons that concern other diseases, without a QR code.
      requestBody:
        required: true
        content:
          application/x-www-form-urlencoded:
            schema:
              type: object
              required: [kind, number]
              properties:
                kind: {type: string}
                number: {type: string}
                country: {type: string}
      responses:
        "200": {description: "The code, HTML."}
        "422": {description: "The form, with an error message."}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /assets/{file}:
    get:
      operationId: showAsset
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A bundle or picture of a page, named by its content
      parameters:
        - {name: file, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: "The file, which may be cached for a year."}
        default: {$ref: "common.yaml#/components/responses/Problem"}
  /page/{file}:
    get:
      operationId: showPageFile
      tags: [pages]
      security: [{}, {accessToken: []}]
      x-roles: [anyone]
      summary: A script or style sheet of a page
      parameters:
        - {name: file, in: path, required: true, schema: {type: string}}
      responses:
        "200": {description: Script or style.}
        default: {$ref: "common.yaml#/components/responses/Problem"}
