  # Clearer function names. The published operation ids stay as they were released.
  - {target: "$.paths.*[?@.operationId == 'apply']", update: {operationId: applyForCode}}
  - {target: "$.paths.*[?@.operationId == 'appeal']", update: {operationId: fileAppeal}}
  - {target: "$.paths.*[?@.operationId == 'approve']", update: {operationId: decideProposal}}
  - {target: "$.paths.*[?@.operationId == 'closing']", update: {operationId: showClosing}}
  - {target: "$.paths.*[?@.operationId == 'closingWarrant']", update: {operationId: signClosingWarrant}}
  - {target: "$.paths.*[?@.operationId == 'preservations']", update: {operationId: showPreservations}}
  - {target: "$.paths.*[?@.operationId == 'publish']", update: {operationId: publishRuleSet}}
  - {target: "$.paths.*[?@.operationId == 'release']", update: {operationId: releasePerson}}
  - {target: "$.paths.*[?@.operationId == 'resolve']", update: {operationId: resolvePerson}}
  - {target: "$.paths.*[?@.operationId == 'retention']", update: {operationId: showRetention}}
  - {target: "$.paths.*[?@.operationId == 'takeBack']", update: {operationId: revertRuleSet}}
  - {target: "$.paths.*[?@.operationId == 'whatIf']", update: {operationId: previewRuleSet}}

  # Only files of areas are previewed.
  - {target: "$.paths['/v1/areas','/v1/areas/{area}/regrade','/v1/areas/{area}/lift'].post.parameters[?@.name == 'preview']", remove: true}

  # Zero differs from absent.
  - {target: "$.paths['/v1/exchange/trust'].post.requestBody..properties.quota", update: {x-go-type: "*int"}}
  - {target: "$.paths['/v1/releases/matching'].post.requestBody..properties.people", update: {x-go-type: "*int"}}
  - {target: "$.paths['/v1/reports/evening'].get.parameters[?@.name == 'hour'].schema", update: {x-go-type: "*int"}}
  - {target: $.components.schemas.MemberCode.properties.hours_since_sampling, update: {x-go-type: "*int"}}

  # If the user gives no time, the server must report it as missing, and not as malformed.
  - {target: "$.components.schemas['AreaDeclaration','Measure'].required", remove: true}

  # Users' files and cursors pass through unchanged.
  - {target: $.components.schemas.RuleSet, update: {x-go-type: json.RawMessage}}
  - {target: $.components.schemas.Periods, update: {x-go-type: "map[string]int"}}
  - {target: $.components.schemas.DiseaseDraft.properties.disease, update: {x-go-type: json.RawMessage}}
  - {target: $.components.schemas.Disease.properties.file, update: {x-go-type: json.RawMessage}}
  - {target: "$.paths['/v1/schedules'].post..properties.file", update: {x-go-type: json.RawMessage}}
  - {target: "$.paths['/v1/retention/plan'].post..properties['after','next']", update: {x-go-type: json.RawMessage}}
  - {target: "$.paths['/v1/immunisations/check'].post.requestBody..properties.rows.items", update: {x-go-type: json.RawMessage}}

  # Base64.
  - {target: "$.paths['/v1/exchange/exports'].post..properties.lines.items", update: {format: byte}}
  - {target: "$.paths['/v1/exchange/imports'].post..properties.line", update: {format: byte}}

  # Objects whose fields the document describes only in words.
  - {target: $.components.schemas.Turnout.properties.list, update: {x-go-type: ListOpening}}
  - {target: $.components.schemas.Turnout.properties.row, update: {x-go-type: ListRow}}
  - {target: "$.components.schemas.Turnout.properties['cleared','unread'].items", update: {x-go-type: "struct{ List, Person string }"}}
  - {target: $.components.schemas.DiseaseTrial.properties.changes.items, update: {x-go-type: "struct{ Path, From, To string }"}}
  - {target: "$.paths['/v1/arrivals'].get..properties.asks", update: {x-go-type: Text}}

  # Types that already exist in Go.
  - target: $.components.schemas.Shape
    update: {x-go-type: "*geo.Geometry", x-go-type-import: {path: qianma/internal/domain/geo}}
  - target: $.components.schemas.DiseaseWhatIf
    update: {x-go-type: whatif.Disease, x-go-type-import: {path: qianma/internal/api/whatif}}
  - target: "$.paths['/v1/persons/export'].post..properties.places"
    update: {x-go-type: placespb.Export, x-go-type-import: {path: qianma/internal/contract/placespb}}
  - target: $.components.schemas.ClosingHosts
    update: {x-go-type: "[]displaypb.ClosingHost", x-go-type-import: {path: qianma/display/displaypb}}

  # A schema has the same name.
  - {target: $.components.parameters.List, update: {x-go-name: ListID}}

  # `qianma code check` sends the same rows to this route and to /v1/codes/batch.
  - {target: "$.paths['/v1/groups/check'].post.requestBody..properties.rows", update: {x-go-type: "[]Member"}}
