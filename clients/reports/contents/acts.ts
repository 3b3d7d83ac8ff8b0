/**
 * The report of actions by operators, sellers and the server, with their reasons. It has one row for every
 * audit event in the `house` stream. Source: docs/guides/reports.md.
 */
import { maskSubject } from '../../../protocol/ledger/masked-subjects.ts'
import { columnsOf, type Report } from '../report.ts'

export const acts: Report<'acts'> = {
  name: 'acts',
  description: 'actions by operators, sellers and the server, with reasons',
  table: 'acts',
  columns: columnsOf({
    time: 'time',
    act: 'text',
    object: 'text',
    role: 'text',
    actor: 'text',
    request: 'text',
    reason: 'text',
  }),
  rowOf: (one) => [
    one.time,
    one.act,
    one.object && maskSubject(one.object),
    one.role,
    one.actor,
    one.request,
    one.reason,
  ],
}
