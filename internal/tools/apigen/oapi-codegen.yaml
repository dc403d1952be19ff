# The configuration of every client. apigen fills in the placeholders.
package: ${PACKAGE}
generate: {models: true, client: true}
output-options:
  include-operation-ids: [${OPERATIONS}]
  overlay: {path: "${OVERLAY}", strict: false}
  name-normalizer: ToCamelCaseWithInitialisms

  # An optional field is a plain value, and is not sent if it is zero.
  prefer-skip-optional-pointer: true
  struct-tags:
    tags:
      - {name: json, template: "{{.FieldName}}{{if .IsOptional}},omitzero{{end}}"}
      - {name: form, template: ""}

  # Servers accept more time formats than time.Time does, and commands print times as received.
  type-mapping:
    number: {default: {type: float64}}
    string:
      formats:
        date: {type: string}
        date-time: {type: string}

  # The stock client talks to one server. These templates build requests for services/client,
  # which fails over, retries and reports errors.
  user-templates:
    imports.tmpl: internal/tools/apigen/templates/header.tmpl
    client.tmpl: internal/tools/apigen/templates/operations.tmpl
    client-with-responses.tmpl: &nothing "{{print}}\n"
    param-types.tmpl: *nothing
    request-bodies.tmpl: *nothing
