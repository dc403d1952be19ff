  # Clearer function names. The published operation ids stay as they were released.
  - {target: "$.paths.*[?@.operationId == 'signedIn']", update: {operationId: finishSignIn}}
  - {target: "$.paths.*[?@.operationId == 'vouch']", update: {operationId: emergencyAccess}}

  # Zero differs from absent.
  - {target: "$.paths['/v1/audit'].get.parameters[?@.name == 'limit'].schema", update: {x-go-type: "*int"}}

  # Callers decode these responses into their own types, or pass them on.
  - remove: true
    target: >-
      $.paths.*[?match(@.operationId, '(confirmGrant|searchAudit|showDoors|showMarks|showMishaps|showMonitor|showRefusals)') ||
      match(@.operationId, '(showStatus)')].responses.*

  # No caller reads these fields, or prints their response as JSON.
  - {target: "$.paths.*[?@.operationId == 'grant'].responses..properties['missing','pass','unknown','with']", remove: true}
  - {target: "$.paths.*[?@.operationId == 'revoke'].responses..properties['code','grant','pass','waits']", remove: true}
  - {target: "$.paths['/v1/access/enrolments'].post.responses.*.content.*.schema.properties['grant','code','waits','unknown','with','missing']", remove: true}
  - remove: true
    target: >-
      $.paths['/v1/access/sign-in/done'].post.responses.*.content.*.schema.properties['grant', 'code', 'waits', 'unknown', 'with',
      'missing']
  - remove: true
    target: >-
      $.paths['/v1/access'].get.responses.*.content.*.schema.properties['province', 'issues', 'records', 'heard_s', 'provider',
      'idle_minutes', 'now', 'roles', 'division', 'unit', 'ends']
  - remove: true
    target: >-
      $.paths['/v1/access/grants'].get.responses.*.content.*.schema.properties.grants.items.properties['grant', 'principal',
      'roles', 'division', 'unit', 'persons', 'days', 'by', 'confirmed_by', 'at', 'until', 'enrolled', 'revoked', 'revoked_by',
      'reason']
