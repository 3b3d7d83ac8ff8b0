/**
 * control_sale: extends, pauses, resumes, closes, withdraws or reopens every lot of a sale.
 *
 * Replies: sale_progress · sale_not_found · not_the_seller · state_changed (`field` says why) · not_paused · terms_invalid ·
 * limit_exceeded, checked in this order. Events: act_done; those of each lot's change; sale_edited after the last lot.
 *
 * Source: docs/internals/spec.md WHOLE1 to WHOLE5.
 */

import { added, count, flag, id, mark, optional, text, word } from '../../../../../../lib/wire/codec.ts'
import type { SaleId } from '../../../../../../protocol/ids.ts'
import { declareCommand } from '../../../../core/command.ts'
import type { ApplyContext, Rejected } from '../../../../core/domain.ts'
import { keys } from '../../../../core/keys.ts'
import { isWithin } from '../../../../core/limits.ts'
import { refuse, refuseState } from '../../../../core/refuse.ts'
import { requested, resent } from '../../../../core/requested.ts'
import { reason } from '../../../house/acts.ts'
import { publishSaleAct } from '../sale-acts.ts'
import type { Sale } from '../sales.ts'
import { findSection, noSection, termsOfSection } from '../sections/terms.ts'
import type { ControlSale } from './commands.ts'
import { startTask } from './run-task.ts'
import { controlCodes } from './task.ts'

export const controlSaleCommand = declareCommand('control_sale', 432, {
  ...requested,
  operator: flag,
  saleId: id<SaleId>(),
  action: word(controlCodes),
  /** The extension, or the time for which lots reopen. */
  spanMs: optional(count),
  /** Only lots that ended at most this long ago reopen. */
  endedWithinMs: optional(count),
  /** The version of the sale that the sender has seen. */
  version: optional(count),
  ...resent,
  reason,
  /** Limits the change to one section, or to `noSection`. A pause always concerns the whole sale. */
  section: added(text()),
  /** With `close`: the lots are withdrawn instead of sold. */
  withdraws: added(mark),
}).as({
  request: {
    content: ({ action, endedWithinMs, saleId, section, spanMs, version, withdraws }) => [
      saleId,
      withdraws ? 'withdraw' : action,
      spanMs ?? null,
      endedWithinMs ?? null,
      version ?? null,
      ...(section === undefined ? [] : [section]),
    ],
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    // Every accepted command raises the version.
    wasNeverAccepted: ({ sales }, { saleId, version = 1 }) => sales.get(saleId)?.version === version,
  },
  run(context, command) {
    const { atMs, state } = context
    const { endedWithinMs = 0, saleId, section, spanMs = 0, withdraws } = command
    const action = withdraws && command.action === 'close' ? 'withdraw' : command.action
    const sale = state.sales.getFor(saleId, command)
    if (sale === undefined) return refuse('sale_not_found')
    const refusal = refuseControl(context, sale, command)
    if (refusal !== undefined) return refusal
    const { pausedAtMs = atMs } = sale
    sale.version++
    // The task of a close reports no key of the sale.
    state.changes.keys.add(keys.versionOf(saleId))
    state.changes.keys.add(keys.sales)
    if (sale.pausedAtMs !== undefined) state.changes.keys.add(keys.sale(saleId))
    if (action !== 'extend' && section === undefined) sale.pausedAtMs = action === 'pause' ? atMs : undefined
    if (action === 'withdraw' && section === undefined && state.group.has('advance_bids')) {
      sale.wasCalledOff = true
      state.changes.keys.add(keys.sale(saleId))
    }
    publishSaleAct(context, `${action}_sale`, command)
    const times =
      action === 'resume'
        ? { spanMs: Math.max(0, atMs - pausedAtMs), sinceMs: pausedAtMs }
        : { spanMs, sinceMs: Math.max(0, atMs - endedWithinMs) }
    return startTask(context, sale, action, command, { ...times, ...(section !== undefined && { section }) })
  },
})

function refuseControl(
  { atMs, state: { limits } }: ApplyContext,
  sale: Sale,
  command: ControlSale,
): Rejected | undefined {
  const { action, section, spanMs = 0, version = sale.version } = command
  const isPaused = sale.pausedAtMs !== undefined
  if (!sale.hasStaff(command)) return refuse('not_the_seller')
  if (sale.stage !== undefined) return refuseState('unpublished')
  if (version !== sale.version) return refuseState('version')
  if (sale.isBusy) return refuseState('busy')
  const isKnown = section === noSection || findSection(sale.terms, section) !== undefined
  if (section !== undefined && (!isKnown || action === 'pause' || action === 'resume'))
    return { ok: false, code: 'terms_invalid', field: 'section' }
  if (isPaused && (action === 'pause' || action === 'reopen')) return refuseState('paused')
  if (!isPaused && action === 'resume') return refuse('not_paused')
  if (action !== 'extend' && action !== 'reopen') return undefined
  if (!isWithin(spanMs, 1, limits.extendMsMax)) return refuse('terms_invalid')
  const latestMs = Math.max(atMs, termsOfSection(sale.terms, section).closesAtMs ?? 0) + spanMs
  return latestMs > limits.opensAtMsMax ? refuse('limit_exceeded') : undefined
}
