/** One of each command of the access domain, and a log that uses jobs and limited links. */

import type { RequestId, SubjectId } from '../../../protocol/ids.ts'
import type { EntryTuple } from '../commands.ts'
import type { Command } from '../core/domain.ts'
import { saleId, standard } from './room.ts'
import { Sale, startMs } from './sale.ts'

const id = 'staff:sam' as SubjectId
const by = { subject: 'operator' as SubjectId }

export const accessCommands: readonly Command[] = [
  { type: 'add_staff', id, name: 'Sam', email: 'sam@example.org', role: 'operator', by },
  {
    type: 'add_sign_in_link',
    hash: 'hash',
    holder: id,
    roles: ['operator', 'seller'],
    issuer: by.subject,
    issuerRole: 'operator',
    issuedAtMs: startMs,
    expiresAtMs: startMs + 600_000,
  },
  { type: 'use_sign_in_link', hash: 'hash' },
  {
    type: 'set_sale_staff',
    ...by,
    requestId: 'jobs' as RequestId,
    operator: true,
    saleId,
    staffId: id,
    jobs: ['cashier', 'door'],
  },
  { type: 'revoke_links', issuer: id, by },
  { type: 'remove_staff', id, by },
]

export function playStaffJobs(): EntryTuple[] {
  const one = new Sale()
  const settings = { outageExtensionMinMs: 5_000, outageThresholdMs: 2_000 }
  one.ask({ type: 'configure_house', settings, features: Array.from({ length: 18 }, (_, at) => at + 1) })
  const onSale = () => ({ ...by, requestId: one.nextRequest(), saleId })
  one.ask({
    type: 'create_sale',
    ...onSale(),
    terms: { ...standard, auctioneers: [id], consignorsMayBid: true },
  })
  one.ask({ type: 'add_staff', id, name: 'Sam', role: 'seller', by })
  for (const job of ['manager', 'clerk', 'cashier', 'door'] as const) {
    one.pass(1_000).ask({ type: 'set_sale_staff', ...onSale(), operator: false, staffId: id, jobs: [job] })
    const link = {
      hash: job,
      holder: 'ann' as SubjectId,
      issuer: id,
      issuedAtMs: one.atMs,
      expiresAtMs: one.atMs + 500,
    }
    one.ask({ type: 'add_sign_in_link', ...link, roles: ['bidder'], issuerRole: 'seller', saleId })
    if (job === 'clerk') one.ask({ type: 'revoke_links', issuer: id, by })
    one.ask({ type: 'use_sign_in_link', hash: job })
    one.ask({
      type: 'note_act',
      act: 'donate',
      actor: id,
      role: 'seller',
      home: saleId,
      amounts: [{ name: 'donation', before: 0, after: 5 }],
    })
  }
  one.ask({ type: 'remove_staff', id, by })
  return one.entries
}
