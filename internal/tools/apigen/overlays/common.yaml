# Adapts a document for Go, without changing what servers publish. The actions in the client's
# own overlay are appended to this file. The format is OpenAPI Overlay 1.0.
overlay: 1.0.0
info: {title: Go clients, version: "1"}
actions:
  # services/client sets the headers and decodes errors. Operation.Replicated sets ack and wait.
  - {target: "$.paths.*.*.parameters[?@.in == 'header' || match(@['$ref'], '.*/(IdempotencyKey|Key|Ack|Wait)')]", remove: true}
  - {target: "$.paths.*.*.responses[?match(@['$ref'], '.*/Problem')]", remove: true}

  # The clients send only JSON.
  - {target: "$.paths.*.*.requestBody.content[?@.schema.type == 'string']", remove: true}

  # Commands pass on what users type, and the server validates it. Null decodes as the zero value.
  - {target: $..enum, remove: true}
  - {target: $..nullable, remove: true}

  - {target: $.components.schemas.Document, update: {x-go-type: client.Document}}
