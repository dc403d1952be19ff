# What the entry of an error or warning code says beyond its messages, in Markdown.
# Add a cause where a reader could not tell from the message why their request got the code.

already_booked: >-
  A new request for the slot that the person already holds gets this code too.
already_ended: >-
  The row of a list is stored. It takes effect if the ending is undone, for example because a negative result is voided.
area_changed: The area changed while the proposal was pending, or after the request's `revision`.
area_ended: A lifted place also gets this code if it is declared with an earlier start, or by a proposal from before the lifting.
area_exists: An unchanged repeat is a duplicate, unless the area has been regraded since.
area_shape: Rings cross, a hole lies outside its polygon, or the shape has over 500 vertices.
backup_not_forgotten: |
  | Cause | Fix |
  |---|---|
  | `--keep` is blocked, or new chunks are unreadable | Follow the command's note. |
  | The last backup under an earlier key remains | Run `--verify` with the new key, then delete the old manifest. |
  | An old backup has an audit log that later backups lack | Restore it into the running province, which archives the log. |
  | The backup has facts, or after an erasure grants, that no process holds | Restore the newest backup, or start a new folder and delete the old folder. |
  | A carrier's vote is over two days from the clock | Follow `qianma retention show`. |
  | Files cannot be deleted | Grant permission to delete. |
changed: >-
  The row has other values or another `division`. An unchanged row also gets this warning if it ends a stricter restriction
  that a rule service or lead has added.
contact_expired: >-
  A row that continues an active restriction is still accepted if it has the same contact day.
  So is a lower-risk exposure, which then ends the restriction.
contact_in_future: The last contact is over a day ahead.
decision_waits: An erasure also waits until the rows of an approved decision are committed.
deletion_paused: >-
  See [when deletion is paused](../operate/retention.md#when-deletion-is-paused).
  Where nothing expires, the clock at the display's start is trusted. A clock error of under two days at both carriers is not detected.
division_unknown: |
  Under `enforce`, a division's city and county must be known. Guizhou's 88 counties are built in, from the National Bureau of Statistics' 2023 edition.
  The same check applies to a grant's division, and to the county with which its `--unit` starts. A grant's township is checked only for its format.

  To add a code, such as a development zone's, grant an officer or approver in it with `--new-division`. The code is known while such a grant lasts.

  Divisions that start with `5298` are reserved for synthetic traffic. A restriction, list row, measure or application can name such a division
  only for a person with a reserved resident number or pseudonym. That person cannot be linked to a real document.
doubtful: |
  Some real ID cards have an impossible check digit or birth date, so the number is accepted. The form of the warning depends on the request:

  | Request | Warning |
  |---|---|
  | A write to display | `doubtful` on the row, unless the row has another warning |
  | A swab, a reassigned swab or a dose | `check_digit`, `birth_date` or `other_kind` on the row |
  | A request that awaits approval | `details.remark` is `doubtful` |
  | A lookup, a group check, a sign-in code, ending sessions | `doubtful: true`. `POST /v1/persons/resolve` tests only the check digit. |
  | Unlinking documents, removing a list's row, voiding a swab or dose | None |
grant_shared: Pending `citizen` grants count too.
handed_over: A row has only one warning. `cell_unread`, `terms_left_over` and, below red, `below_rules` take precedence.
hours_unreadable: |
  Days can stand before their hours, follow a single time range, or follow each range in brackets.
  Days that follow several ranges are ambiguous, unless they cover the whole week. These texts are rejected:

  - No clock times: `与企业协商`, `全天`, `节假日除外`.
  - Times with two readings: `8:00-5:00`, `8.30-11.30`, `9-17`.
  - Days whose hours are unclear: `8:00-12:00，14:00-17:00（周六）`, `8:00-17:00，周末开放`, `9:00-17:00 周一至周五，周日休息`.
no_conclusion: |
  Qianma never derives an outcome from a number. It rejects:

  - Ct values or another number without an outcome;
  - one negative gene without a conclusion, if another gene's column is empty;
  - negative genes with `-` as the control;
  - an outcome of `CT` or `新冠CT`, which may be a scan, unless the order or method says nucleic acid.
out_of_territory: A list's row cannot be handed over if the person lives in another province, or the request has no access token.
outside_outbreak: The restriction is accepted. It changes the code only if the person lives, was swabbed or was restricted where an outbreak is in force.
person_preserved: An order for everybody blocks erasures once its period has begun.
person_restricted: |
  A restriction is active or scheduled, in any scope. A restriction that negative tests have ended normally does not count.
  These also block an erasure:

  - with linked documents, a restriction that ended by tests or through the link, and anything that would colour one document alone;
  - an ended national restriction within its term, if the hub was told of it.
person_unknown: Nothing is stored about the person, not even a booking or a void swab. Lookups by gates do not count, and expire by themselves.
pool_mismatch: >-
  The size is compared with the opening of the tube, or else with its first swab. Repeated, revised and reassigned swabs are checked too.
reference_closed: A restriction also gets this code at approval, if its reference was released while it was pending.
report_counted: |
  Outside an outbreak, rows are counted but not stored. The report is rejected if a counted correction or withdrawal might apply to it.
  It is also rejected if two people's swabs are over an hour apart, and the barcode has counted rows or another disease's rows show two samplings.
result_awaited: For another disease, the erasure waits for a test that can rule out infection.
results_differ: |
  A negative is held back if the same tube has any of these:

  - a positive gene, a failed control, or a Ct value below 35 (below 40 without a conclusion);
  - another outcome under a header such as `复检结果`, or a different conclusion under another name;
  - a rejected result that may not be negative, or a row with too many separators.

  Negative genes without a conclusion are also held back by a positive of an unknown test or status, by a control that is not known to have
  succeeded, or by a Ct value in a channel such as `FAM`.

  The following hold a negative back too. If the column is not about this test, name it with `--ignore`.

  - A positive in an unknown column, or a remark such as `复检阳性`, `可疑` or `需重采` that is not clearly about another time, test or person.
  - A Ct value below 35 under `FAM` or `O基因Ct`, or in two other channels.
  - A sign of a failed or unreviewed test: `标本状态: 不合格`, `是否审核: 否`, `扩增曲线: 异常`, `质控结果: 失控`, `漏液`, `内标未出`, or HL7's SPM-21.
  - `是否阳性: 是`, or a flag such as `P`, `POS`, `A`, `H` or `+` in OBX-8 or under `标志`.
spooled_elsewhere: >-
  The endpoints share neither an address nor a CA with those for which the rows were spooled. That is also true of a province
  that was restored at new addresses. The rows stay in the spool.
still_restricted: A release that is approved without any warning has left the person plain green.
swab_counted: >-
  Outside an outbreak, swabs are counted but not stored. A counted swab blocks the report if its day lies between 12 hours before the sampling
  and the test, within 30 days. If no swab is stored, any swab of those 30 days blocks it.
swab_of_other_disease: This applies if the barcode has counted rows or another COVID-19 swab. Otherwise the result waits for its swab.
taken_off: >-
  The person is listed again by a changed file, reason or term, by `--set adds=yes`, or after the whole list is withdrawn.
  Under `observe`, only corrected rows get this code.
terms_left_over: >-
  Only cells that would free the case sooner, or leave them below red, are ignored.
  Nothing is ignored if the contact's list was withdrawn unapproved, or if both rows are on this list.
too_many_visits: >-
  If a scan covers several people and at least one visit is stored, the request succeeds.
tube_shared: >-
  A swab that was only counted, and is resent during an outbreak, is stored even if its tube is sealed. It gets this code if the tube is
  full or has another pool size.
unknown_host: >-
  This check prevents DNS rebinding. An enforcing process accepts its addresses, `localhost`, the public addresses, `names`,
  the names in `https.pem`, and the identity provider's `public`.
value_out_of_range: >-
  For a titre such as `1:160`, the dilution, 160, is compared with the range.
withdrawal_unclear: >-
  A time is missing, and there is not exactly one result that the withdrawal could mean.
  Both times are always required if the barcode has counted rows or another disease's rows.
