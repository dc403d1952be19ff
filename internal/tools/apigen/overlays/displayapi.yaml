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

  # Callers decode these responses into their own types, or pass them on.
  - remove: true
    target: >-
      $.paths.*[?match(@.operationId, '(checkGroup|checkImmunisations|listSchedules|lookUpImmunisations|makeCard|previewRuleSet)') ||
      match(@.operationId, '(showClosing|showCode|showFigures|showGateList|showHistory|showKeys|showListRows|showNames)') ||
      match(@.operationId, '(showOffices|showProposal|showProposals|showReport|signClosingWarrant)')].responses.*

  # No caller reads these fields, or prints their response as JSON.
  - {target: "$.paths.*[?@.operationId == 'showSessions'].responses..properties['current','until']", remove: true}
  - {target: "$.components.schemas.SessionToken..properties['holder','owner']", remove: true}
  - {target: "$.components.schemas.Outbreak..properties['name','place']", remove: true}
  - {target: "$.components.schemas.HeldMeasure..properties['from','tube']", remove: true}
  - {target: "$.components.schemas.VehiclePasses..properties['masked']", remove: true}
  - {target: "$.paths.*[?@.operationId == 'showCodes'].responses..properties['same']", remove: true}
  - {target: "$.components.schemas.Round..properties['approver','ended_for','operator']", remove: true}
  - {target: "$.paths.*[?@.operationId == 'issueSlip'].responses..properties['doubtful']", remove: true}
  - {target: "$.paths.*[?@.operationId == 'endSessions'].responses..properties['doubtful']", remove: true}
  - {target: "$.components.schemas.Areas..properties['refresh_near_s']", remove: true}
  - {target: "$.components.schemas.AreaCities..properties['refresh_near_s']", remove: true}
  - {target: "$.components.schemas.AreaCity..properties['division']", remove: true}
  - {target: "$.paths['/v1/arrivals'].get.responses.*.content.*.schema.properties['followed_by','masked']", remove: true}
  - {target: "$.paths['/v1/arrivals'].get.responses.*.content.*.schema.properties.arrivals..properties['at','from','means','as_of','name','risk']", remove: true}
  - {target: "$.paths['/v1/arrivals'].get.responses.*.content.*.schema.properties.measures.items.properties['from','office_name','province','stopped']", remove: true}
  - {target: "$.paths['/v1/arrivals'].get.responses.*.content.*.schema.properties.tests.items.properties['pool','reported_at']", remove: true}
  - {target: "$.components.schemas.Area.properties['revision','shape','source']", remove: true}
  - {target: "$.components.schemas.List.properties['approved_at','approver','handed_from','sender','territory','title','withdrawn_at']", remove: true}
  - {target: "$.components.schemas.VehiclePass.properties['office','reason','token']", remove: true}
  - {target: "$.components.schemas.Record..test.properties['discharged','lapsed','reported_at']", remove: true}
  - {target: "$.paths['/v1/consents'].get.responses.*.content.*.schema..properties['at','by','evidence','holder_name']", remove: true}
  - remove: true
    target: >-
      $.components.schemas.Appeal.properties['person', 'state', 'division', 'above', 'restriction', 'reference', 'text',
      'declarant', 'at', 'due', 'late', 'answered_at', 'reason', 'hours', 'name', 'number', 'urgent', 'against']
  - remove: true
    target: >-
      $.components.schemas.HeldRestriction.properties['state', 'level', 'reason', 'evidence', 'rule', 'operator', 'approver',
      'source', 'scope', 'from', 'until', 'at', 'reference', 'list', 'released_at', 'released_by', 'replaced_at', 'joined',
      'shortened_to', 'last_contact', 'tests_unknown', 'ends_with']
  - {target: "$.components.schemas.Record.properties['person','code','whole','masked','tasks','tasks_unknown','acts','proposals','documents']", remove: true}
  - remove: true
    target: >-
      $.components.schemas.Record.properties.entries.items.properties['kind', 'result', 'measure', 'person', 'dose',
      'declaration', 'restriction', 'appeal']
  - {target: "$.components.schemas.Restrictions.properties['person','stale','masked']", remove: true}
  - {target: "$.components.schemas.RuleSets.properties['stale']", remove: true}
  - remove: true
    target: >-
      $.components.schemas.RuleSets.properties.rule_sets.items.properties['id', 'ref', 'effective_from', 'state', 'active',
      'contested', 'operator', 'approver', 'source', 'published_at', 'revives', 'without', 'with', 'changes']
  - remove: true
    target: >-
      $.components.schemas.TaskRow.properties['kind', 'proposal', 'why', 'person', 'state', 'division', 'due', 'overdue', 'done',
      'done_at', 'tests_unknown', 'operator', 'also_claimed_by', 'urgent', 'claimable', 'returned', 'source', 'reference',
      'reason', 'tube', 'sampled_at', 'need', 'disease', 'cause', 'no_swab', 'swab_too_old', 'lab', 'results_conflict', 'from',
      'day', 'risk', 'retested', 'pool', 'name', 'phone']
  - remove: true
    target: >-
      $.components.schemas.Tasks.properties['open', 'overdue', 'returned', 'next', 'positives_unknown', 'tubes_to_check',
      'follow_ups_unknown']
  - remove: true
    target: >-
      $.paths['/v1/persons/export'].post.responses.*.content.*.schema.properties['person', 'at', 'whole', 'masked', 'missing',
      'left_out', 'code', 'appeals']
  - remove: true
    target: >-
      $.paths['/v1/persons/export'].post.responses.*.content.*.schema.properties.documents.items.properties['person', 'kind',
      'number', 'division', 'erased_until', 'gate_looks', 'travel', 'bookings', 'swab_details', 'voided_swabs', 'other_results',
      'immunisations', 'voided_doses', 'applications', 'contacts', 'leads', 'results', 'entered_tests', 'joins', 'guardians',
      'declarations', 'restrictions', 'decisions', 'wards', 'help', 'excuses', 'vehicles', 'tasks', 'consents', 'grants', 'slips',
      'sessions', 'tests', 'doses', 'audit']
  - {target: "$.paths['/v1/appeals'].get.responses.*.content.*.schema.properties['open','late','digest','next']", remove: true}
  - {target: "$.components.schemas.Written.properties['receipt','receipts','terms','changes','conflict']", remove: true}

  # No caller sends these.
  - {target: "$.paths['/v1/code'].get.parameters[?match(@['$ref'], '.*/(Holder|Include|Place)')]", remove: true}
  - {target: "$.paths['/v1/tasks'].get.parameters[?@.name != 'kind']", remove: true}
  - {target: "$.paths['/v1/appeals'].get.parameters[?match(@.name, '(after|counts|division)')]", remove: true}
  - {target: "$.paths['/v1/appeals'].post.requestBody..properties['at','declarant','division','joined','reference','restriction','sampled_at','tube','urgent']", remove: true}
  - {target: "$.components.schemas.Acted.properties['division','note','operator','reason']", remove: true}
  - {target: "$.components.schemas.Restriction.properties['ends_with','rule','rule_version']", remove: true}
  - {target: "$.components.schemas.Release.properties['at','document','rule','rule_version']", remove: true}
  - {target: "$.paths['/v1/approvals'].get.parameters[?match(@.name, '(for_me|limit|proposal)')]", remove: true}
  - {target: "$.paths.*[?@.operationId == 'answerAppeal'].requestBody..properties['division','document']", remove: true}
  - {target: "$.components.schemas.VehicleRevocation..properties['source']", remove: true}
  - {target: "$.components.schemas.VehicleMember..properties['source']", remove: true}
  - {target: "$.components.schemas.VehicleApproval..properties['source']", remove: true}
  - {target: "$.components.schemas.VehicleApplication..properties['source']", remove: true}
  - {target: "$.components.schemas.Freeing..properties['document','reference','restrictions']", remove: true}
  - {target: "$.components.schemas.AreaRegrade..properties['revision']", remove: true}
  - {target: "$.components.schemas.AreaLift..properties['revision']", remove: true}
  - {target: "$.paths.*[?@.operationId == 'openSession'].requestBody..properties['owner']", remove: true}
  - {target: "$.paths['/v1/lists'].get.parameters[?match(@.name, 'limit')]", remove: true}
  - {target: "$.paths['/v1/vehicles/office'].get.parameters[?match(@.name, '(limit|pass)')]", remove: true}
  - {target: "$.paths['/v1/figures'].get.parameters[?match(@.name, 'days')]", remove: true}

  # Every decision names its signers with the same three fields, so its Go type embeds Signers.
  # The generator has no embedded fields: a name with an empty type and tag makes one.
  - target: "$..[?@.operator['$ref'] && @.approver['$ref'] && @.source['$ref']]"
    update:
      signers: {x-go-type: "/* embedded */", x-oapi-codegen-extra-tags: {json: ""}}
  - {target: "$..[?@.signers['x-go-type']]['approver','operator','source']", remove: true}
