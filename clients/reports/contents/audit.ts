/**
 * The audit trail: every audit event with its position in the journal.
 *
 * The group and position identify the event, so that its proof can be fetched from the ledger.
 * Source: docs/guides/reports.md.
 */
import { maskSubject } from '../../../protocol/ledger/masked-subjects.ts'
import { columnsOf, type Report } from '../report.ts'

export const audit: Report<'acts'> = {
  name: 'audit',
  description: 'every audit event, with its position in the journal',
  table: 'acts',
  columns: columnsOf({
    time: 'time',
    group: 'integer',
    position: 'integer',
    act: 'text',
    object: 'text',
    role: 'text',
    actor: 'text',
    request: 'text',
    reason: 'text',
  }),
  rowOf: (one) => [
    one.time,
    one.group,
    one.position,
    one.act,
    one.object && maskSubject(one.object),
    one.role,
    one.actor,
    one.request,
    one.reason,
  ],
}
