# What the entry of an error or warning code says beyond its messages, in Markdown.
# Add a cause where a reader could not tell from the message why their request got the code.

already_booked: >-
  A new request for the slot that the person already holds gets this code too.
already_ended: >-
  The row of a list is stored. It takes effect if the ending is undone, for example because a negative result is voided.
approver_missing: Under an existing reference, a rule service also cannot lower the level, shorten the term or narrow the scope.
area_changed: The area changed while the proposal was pending, or after the request's `revision`.
area_ended: A lifted place also gets this code if it is declared with an earlier start, or by a proposal from before the lifting.
area_exists: An unchanged repeat is a duplicate, unless the area has been regraded since.
area_shape: Rings cross, a hole lies outside its polygon, or the shape has over 500 vertices.
awaits_approval: |
  These changes to a tube need approval:

  - A swab that adds a person to a sampling with people and a result. If the result came first, swabs that arrive within ten minutes of the first swab need none.
  - A swab that starts a new sampling and so takes a non-negative result from somebody, revises another site's row, or moves a row that has a result.
  - A swab that restores a void swab to a result with pooled and single swapped.
  - A negative, withdrawal or void from a lab that does not own the tube, and any other result of such a lab that lowers an outcome.
  - Any lab's row that lowers an outcome which rests on another lab's non-negative result, or whose sampling is ambiguous.
  - Voiding or reassigning a swab, if a result is affected, and an officer's void of a result.
backup_not_forgotten: |
  | Cause | Fix |
  |---|---|
  | `--keep` is blocked, or new chunks are unreadable | Follow the command's note. |
  | The last backup under an earlier key remains | Run `--verify` with the new key, then delete the old manifest. |
  | An old backup has an audit log that later backups lack | Restore it into the running province, which archives the log. |
  | The backup has facts, or after an erasure grants, that no process holds | Restore the newest backup, or start a new folder and delete the old folder. |
  | A carrier's vote is over two days from the clock | Follow `qianma retention show`. |
  | Files cannot be deleted | Grant permission to delete. |
booking_paused: After a restore, the days that were open are paused. After both clocks have jumped ahead and returned, the pause lasts at most three days.
case_corrected: >-
  For one contact day, the new version removed exactly one case and added exactly one.
  Or the person has exactly one old and one new row of that kind, and not both the case and the day have changed.
changed: >-
  The row has other values or another `division`. An unchanged row also gets this warning if it ends a stricter restriction
  that a rule service or lead has added.
conflict: |
  An office's *task* of the kind `conflict` gives its cause in `why`. The first four causes follow a partition between the carriers.

  | `why` | What happened | What to do |
  |---|---|---|
  | `rows_late` | Some rows arrived too late to be approved with the list. | Send the file again, including anybody identified from a lead. |
  | `rows_kept` | A removed person was approved with the list. | Release them. |
  | `twin_withdrawn` | One file made a list at each carrier, and only one list was withdrawn. | Withdraw the remaining list. |
  | `milder_unseen` | This version relaxes another version, which its approver did not know was in force. | Withdraw it, or send a version with both sets of rows. |
  | `sender_withdrew` | Another county handed a list over to you, and has withdrawn the original. | Withdraw your list if it is wrong. |
  | `not_taken` | The receiving county refused its list, or let it lapse. | Ask that county, or send again. |
  | `terms_kept` | The list inherited dates or tests from another office's withdrawn version. | Ask that office. |
  | `leads_kept` | A pending list was withdrawn after another office matched its lead. | Release the person. |
contact_expired: >-
  A row that continues an active restriction is still accepted if it has the same contact day.
  So is a lower-risk exposure, which then ends the restriction.
contact_in_future: The last contact is over a day ahead.
decision_waits: An erasure also waits until the rows of an approved decision are committed.
deletion_paused: >-
  See [when deletion is paused](retention.md#when-deletion-is-paused).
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
  | A swab, a reassigned swab or a dose | `check_digit` or `birth_date` on the row. A dose can also get `other_kind`. |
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
key_reused: >-
  At a peak, a different request that repeats a key at once, at another process of nucleic, gets this code although its rows may be stored.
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
proposal_outdated: |
  The proposal shows the cause in `outdated`, and blocks the same request until it is refused or withdrawn.

  | Proposal | What has changed |
  |---|---|
  | Discharge | The test has another time, is no longer a pool, or has neither a positive outcome nor one of the named results. |
  | Accepted appeal | The swab is void, the pool became the person's own positive, the restriction has a higher-risk version or a new copy, or an unlinked document would be freed. |
  | Restriction, match of a lead | Its values come from reverted rules, or a list version, link or other match changes what it inherits. |
  | Link, unlink | It would now change a level differently, share a new reason, reach a new document, end another reason, or reconnect unlinked documents. |
  | Link, unlink, correction, guardian's consent | Another office is now responsible for the person. |
  | Guardian's consent | An earlier consent or binding to that guardian has changed. |
  | Rule set | It could never become current, would need merging with another approved proposal, or has a value that was reverted since. |
  | Change to a tube | Its effect is different now. |
  | Erasure | See `details.cause`. |
quorum_at_risk: "`apply` also refuses to remove the only replicas of both carriers together."
rate_exceeded: >-
  At each process, a gate or booth may make 600 lookups in each fixed minute. At each display, a caller may make ten exports an hour.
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
revision_unclear: The revision would move the swab by 12 hours or more.
row_excluded: |
  These texts omit a row:

  - A yes or no that voids it: 是否排除密接: 是, 是否接种: 否.
  - A status, outcome or remark that says nothing else: 已作废, 解除观察, 未采样, 已预约, 已退票.
  - A control or an object instead of a person: 样本类型: 环境样本, 姓名: 阳性对照.
  - The worksheet's name: 已解除, 作废.

  Columns about something else, such as 关联病例状态 or 打印状态, do not count.
row_in_doubt: |
  Some text near the row suggests that it does not mean what its columns say.

  | File | Text | Example |
  |---|---|---|
  | Any | A control as the kind of patient, or a no that may mean "not yet" | 患者类型: 质控; 是否赋码: 否 |
  | Any | A voiding word under another header, after a name, in a title, or in a longer remark | 去向: 取消; 张三（已排除）; 应急演练数据 |
  | Any | A filled column of why or when the row was voided | 排除原因 |
  | Any | A later header with different columns | |
  | Swabs, doses | A status that is not known to mean "done", or a remark that the person may not have come | 接种状态: 禁忌; 请假 |
  | Swabs, doses | Another test or vaccine, if the row does not name its own | 检测项目: 新冠抗原 |
  | Results | Blood, a specimen that may be a control, or a title about antigen or antibodies | |
  | Lists | A heading, header or cell that names another kind of person, a positive, or a higher colour than the row has | 备注: 12月27日转为密接; Ct值: 23.5 |
  | Doses of other vaccines | A planned day, an amount of 0, a batch without a digit, or one document number under two names | 接种日期(计划) |
  | Testing sites | A county or a closure that only a heading or another column names | |
rules_reach_further: >-
  Validity that is counted from reception or report needs 30 more days. A positive's term counts three times if a numeric value can end it.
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
unknown_test: >-
  The row has no test name, only 新冠 with an unknown method, or a name that mentions a published disease but matches none of its tests.
  One negative for a whole panel, a withdrawal that names no test, and a method or order that does not fit the test get this code too.
use_unclear: >-
  Only a negative or a withdrawal is rejected. Any other outcome is accepted with `use_in_doubt`.
value_out_of_range: >-
  For a titre such as `1:160`, the dilution, 160, is compared with the range.
withdrawal_unclear: >-
  A time is missing, and there is not exactly one result that the withdrawal could mean.
  Both times are always required if the barcode has counted rows or another disease's rows.
