/**
 * Checks every entry of a batch of lots, and turns it into an outcome and the command that brings it about.
 *
 * It only reads, so a dry run and a run have the same plan.
 * Source: docs/internals/spec.md BATCH1 to BATCH4, CONSIGN13.
 */

import pLimit from 'p-limit'
import { checkHttpBody, type HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { RequestId, ServerId } from '../../../../protocol/ids.ts'
import type { LotOutcome } from '../../../../protocol/sales/lot-batch.ts'
import { lotIdOf, placeOfLot } from '../../../../protocol/sales/lots.ts'
import {
  type BookGuard,
  bySchedule,
  type Command,
  type EditCheck,
  type LotNumbers,
  lotFault,
  placeFault,
  type Rejected,
  reads,
  type SaleView,
  termsFault,
  termsOfSection,
} from '../../../../state-cluster/index.ts'
import { guardBook } from '../../../engine/access/book-guard.ts'
import { findEditFault } from '../../../engine/access/bound-terms.ts'
import { markEdit } from '../../../engine/access/listed-as.ts'
import { may } from '../../../engine/access/policy.ts'
import { pickStaffRole } from '../../../engine/access/sale-access.ts'
import { buildPatch, buildPrivate, buildTerms } from '../../../engine/auctions/auction-terms.ts'
import { keepLotConsignor } from '../../../engine/auctions/kept-consignor.ts'
import { actsForHouse } from '../../../engine/auth/auth.ts'
import { subjectOf } from '../../../engine/auth/caller.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import { newRequestId } from '../../../engine/http/derived-ids.ts'
import type { Call } from '../../../engine/http/route.ts'
import { causeOf } from '../../../engine/rejections/rejection-causes.ts'
import { type Layout, layOut } from './lay-out.ts'

type Batch = HttpBodyOf<'batchLots'>
type Creation = Extract<Command, { readonly type: 'create_auction' }>
type Edit = Extract<Command, { readonly type: 'edit_auction' }>

export interface Step {
  readonly result: LotOutcome
  /** Absent if the entry is unchanged or refused. */
  readonly command?: Creation | Edit
}

export interface BatchRequest {
  readonly call: Call
  readonly sale: SaleView
  readonly batch: Batch
  readonly serverId: ServerId
  readonly bookGuard: BookGuard | undefined
}

/** A catalogue entry has these beside its terms, and can be sent back as it is. */
const stateFields: readonly string[] = ['status', 'hasBids', 'version', 'formerConsignorTexts']

/** A batch leaves most of the link's capacity to other requests. */
const readsAtOnce = 8

export const refusedStep = (
  lot: string,
  code: string,
  detail: string | undefined,
  fields: readonly string[] = [],
): Step => ({
  result: {
    lot,
    outcome: 'refused',
    ...(fields.length > 0 && { fields }),
    code,
    ...(detail !== undefined && { detail }),
  },
})

export class BatchPlanner {
  /** The paths of unknown fields in the entries. */
  readonly ignoredFields: string[] = []
  readonly #request: BatchRequest
  readonly #numbers: LotNumbers
  /**
   * Commands get new request ids even in a retry, because an entry that was a creation may be an edit by then. The
   * comparison with the sale is what makes a retry harmless.
   */
  readonly #idPrefix = newRequestId()
  #commands = 0

  constructor(request: BatchRequest, numbers: LotNumbers) {
    this.#request = request
    this.#numbers = numbers
  }

  /** Returns a step for each entry, and the commands that make room for the new lots, last lot first. */
  async plan(): Promise<{ readonly steps: readonly Step[]; readonly delays: readonly Command[] }> {
    const { lots } = this.#request.batch
    const firstAt = new Map(lots.map(({ lot }, at) => [lot, at] as const).reverse())
    const read = lots.map(({ lot, restore }, at) => {
      if (firstAt.get(lot) !== at)
        return refusedStep(lot, 'field_invalid', `lot ${lot} appears twice in this batch`)
      const use = this.#numbers.uses[at]
      return use === 'free' || (use === 'withdrawn' && restore) ? this.#readCreation(at) : this.#readEdit(at)
    })
    const kept = await pLimit(readsAtOnce).map(read, (step, at) => this.#keepConsignor(step, at))
    const checked = this.#refuseBeyondRoom(await this.#checkEdits(kept))
    const layout = this.#layOut(checked)
    const steps = checked.map((step) => this.#checkCreation(this.#withClose(step, layout)))
    const isAdding = steps.some(({ result }) => result.outcome === 'added')
    return { steps, delays: isAdding ? layout.delays.map((delay) => this.#delay(delay)).reverse() : [] }
  }

  #sender() {
    const identity = identityOf(this.#request.call)
    const requestId = `${this.#idPrefix}-${this.#commands++}` as RequestId
    return { subject: subjectOf(identity), requestId, operator: actsForHouse(identity) }
  }

  #noteIgnored(at: number, paths: readonly string[] = []): void {
    for (const path of paths) if (!stateFields.includes(path)) this.ignoredFields.push(`lots.${at}.${path}`)
  }

  #readCreation(at: number): Step {
    const { batch, call, sale, serverId } = this.#request
    const {
      changesConsignor: _changes,
      closesAt,
      restore: _restore,
      ...entry
    } = batch.lots[at] as Batch['lots'][number]
    const read = checkHttpBody('createLot', entry)
    if (!read.ok) return refusedStep(entry.lot, read.code, read.message)
    this.#noteIgnored(at, read.ignoredFields)
    const { lot, ...body } = read.body
    const { requestId, subject } = this.#sender()
    const inherited = termsOfSection(sale.terms, body.section)
    const { opensAt, softClose } = (inherited.closesAtMs === undefined && batch.defaults) || {}
    const takesSoftClose = softClose !== undefined && (body.format ?? 'english') === 'english'
    const defaults = { ...(opensAt !== undefined && { opensAt }), ...(takesSoftClose && { softClose }) }
    const given = { ...defaults, ...body }
    const { atMs } = this.#numbers
    const isDraft = sale.stage === 'draft'
    if (closesAt !== undefined) {
      const opensAtMs = Math.max(given.opensAt ?? inherited.opensAtMs ?? atMs, atMs)
      if (closesAt <= opensAtMs)
        return refusedStep(
          lot,
          'terms_invalid',
          'the closing time must be in the future, and after bidding opens',
        )
      // A draft with a past opening time opens with its sale and keeps its close, whenever it is published.
      given.opensAt = isDraft ? (given.opensAt ?? atMs) : opensAtMs
      given.durationMs = closesAt - given.opensAt
    }
    const terms = buildTerms(given, sale.terms.currency)
    const { private: fields = [] } = buildPrivate(body)
    const auctionId = lotIdOf(sale.id, lot)
    return {
      result: { lot, outcome: 'added' },
      command: {
        type: 'create_auction',
        subject,
        requestId,
        serverId,
        auctionId,
        terms,
        ...(fields.length > 0 && { private: fields }),
        ...(closesAt !== undefined && !isDraft && { closesAtMs: closesAt }),
        ...pickStaffRole(identityOf(call), sale),
      },
    }
  }

  #readEdit(at: number): Step {
    const { batch, bookGuard, sale } = this.#request
    const { changesConsignor: _, lot, ...entry } = batch.lots[at] as Batch['lots'][number]
    const read = checkHttpBody('editAuction', entry)
    if (!read.ok) return refusedStep(lot, read.code, read.message)
    this.#noteIgnored(at, read.ignoredFields)
    const { reason = batch.reason, version, voidWrittenBids, ...changes } = read.body
    const sender = this.#sender()
    // The outcome would tell an auctioneer whether its guess is the reserve.
    if (changes.reserve !== undefined && !may(this.#request.call.identity, 'reserves.read', sale))
      return refusedStep(lot, 'not_the_seller', 'only the seller and operators may name a reserve in a batch')
    const command: Edit = {
      type: 'edit_auction',
      ...sender,
      auctionId: lotIdOf(sale.id, lot),
      patch: buildPatch(changes, sale.terms.currency),
      ...(version !== undefined && { version }),
      ...(reason !== undefined && { reason }),
      ...buildPrivate(changes),
      ...markEdit(identityOf(this.#request.call), sale),
      ...guardBook(bookGuard, voidWrittenBids),
    }
    return { result: { lot, outcome: 'changed' }, command }
  }

  /** Puts the lot's current text in the place of a former one, so that sending an old list again pays nobody else. */
  async #keepConsignor(step: Step, at: number): Promise<Step> {
    const { batch, call } = this.#request
    const { command, result } = step
    const setsFields = command?.type === 'edit_auction' || command?.type === 'create_auction'
    if (!setsFields || this.#numbers.uses[at] === 'free' || batch.lots[at]?.changesConsignor) return step
    if (command.type === 'create_auction' && !(await this.#isSameItem(command, at))) return step

    const kept = await keepLotConsignor(call.cluster, command.auctionId, command.private)
    if (kept === undefined) return step
    return { result: { ...result, keepsConsignor: true }, command: { ...command, ...kept } }
  }

  /** Another item may take a withdrawn lot's number. */
  async #isSameItem(
    { auctionId, terms }: Extract<Command, { type: 'create_auction' }>,
    at: number,
  ): Promise<boolean> {
    const { batch, call } = this.#request
    if (batch.lots[at]?.restore) return true
    return (await call.cluster.read(reads.staffTerms, { auctionId }))?.terms.title === terms.title
  }

  async #checkEdits(steps: readonly Step[]): Promise<readonly Step[]> {
    const { call, sale } = this.#request
    const { atMs } = this.#numbers
    const edits = steps.flatMap(({ command }) => (command?.type === 'edit_auction' ? [command] : []))
    if (edits.length === 0) return steps
    const checks = await call.cluster.read(reads.editChecks, { saleId: sale.id, edits, atMs })
    const checked: Step[] = []
    let next = 0
    for (const [at, step] of steps.entries()) {
      const isEdit = step.command?.type === 'edit_auction'
      const { lot, ...changes } = this.#request.batch.lots[at] as Batch['lots'][number]
      const fault = isEdit && (await findEditFault(call, lotIdOf(sale.id, lot), changes))
      if (fault) {
        next++
        checked.push(refusedStep(lot, 'not_the_seller', fault))
        continue
      }
      checked.push(
        isEdit
          ? await this.#decide(at, step, checks?.[next++] ?? { fields: [], code: 'sale_not_found' })
          : step,
      )
    }
    return checked
  }

  async #decide(at: number, { command, result }: Step, { code, field, fields }: EditCheck): Promise<Step> {
    const { lot } = result
    if (code === undefined)
      return fields.length === 0
        ? { result: { ...result, outcome: 'unchanged' } }
        : { result: { ...result, fields }, command: command as Edit }
    // A withdrawn lot comes back only with other terms, so repeating an import does not undo a withdrawal.
    if (code === 'auction_closed' && this.#numbers.uses[at] === 'withdrawn') {
      const step = this.#readCreation(at)
      if (step.result.code !== 'field_invalid') return await this.#keepConsignor(step, at)
      return refusedStep(
        lot,
        code,
        `the lot was withdrawn: to use its number again, send a whole lot (${step.result.detail})`,
        fields,
      )
    }
    const { call } = this.#request
    const reply = { ok: false, code, ...(field !== undefined && { field }) } as Rejected
    const detail = await causeOf(
      call.cluster,
      call.cluster.groupOf((command as Edit).auctionId),
      command as Edit,
      reply,
    )
    return refusedStep(lot, code, detail, fields)
  }

  /** If the sale cannot take all new lots, those that come first in the catalogue are accepted. */
  #refuseBeyondRoom(steps: readonly Step[]): readonly Step[] {
    const { room, uses } = this.#numbers
    const added = steps.filter(({ command }, at) => command !== undefined && uses[at] === 'free')
    if (added.length <= room) return steps
    const beyond = new Set(inCatalogueOrder(added).slice(room))
    const detail = `the sale has room for only ${room} more lots`
    return steps.map((step) =>
      beyond.has(step) ? refusedStep(step.result.lot, 'limit_exceeded', detail) : step,
    )
  }

  #layOut(steps: readonly Step[]): Layout {
    const { batch, sale } = this.#request
    const { atMs } = this.#numbers
    const { closesAtMs, closesEveryMs, opensAtMs: saleOpensAtMs = atMs } = sale.terms
    const { durationMs, everyMs = closesEveryMs ?? 0 } = batch.defaults ?? {}
    if (closesAtMs !== undefined || durationMs === undefined || sale.terms.mode === 'live')
      return { closes: new Map(), delays: [] }
    const added = steps.flatMap(({ command, result: { lot } }) => {
      if (command?.type !== 'create_auction' || command.terms.durationMs !== bySchedule) return []
      if (isTimedBySection(sale, command.terms)) return []
      // A lot that will be refused gets no slot in the schedule.
      if (findFault(sale, { ...command.terms, durationMs }) !== undefined) return []
      return [{ lot, opensAtMs: Math.max(command.terms.opensAtMs ?? saleOpensAtMs, atMs) }]
    })
    const { closes } = this.#numbers
    return layOut(added, closes, { durationMs, everyMs, isPromised: closesEveryMs !== undefined })
  }

  #withClose(step: Step, { closes }: Layout): Step {
    const { batch, sale } = this.#request
    const { atMs } = this.#numbers
    const { command, result } = step
    if (command?.type !== 'create_auction' || command.terms.durationMs !== bySchedule) return step
    if (isTimedBySection(sale, command.terms)) return step
    const closesAtMs = closes.get(result.lot)
    const opensAtMs = Math.max(command.terms.opensAtMs ?? sale.terms.opensAtMs ?? atMs, atMs)
    const ownMs = sale.terms.closesAtMs === undefined ? batch.defaults?.durationMs : undefined
    const durationMs = closesAtMs === undefined ? (ownMs ?? bySchedule) : closesAtMs - opensAtMs
    // Without the exact close, the time until the command is applied would be added to the distances between lots.
    const exact = closesAtMs !== undefined && { closesAtMs }
    return { result, command: { ...command, terms: { ...command.terms, durationMs }, ...exact } }
  }

  #checkCreation(step: Step): Step {
    const { command, result } = step
    const fault =
      command?.type === 'create_auction' ? findFault(this.#request.sale, command.terms) : undefined
    return fault === undefined ? step : refusedStep(result.lot, 'terms_invalid', fault)
  }

  #delay({ byMs, closesAtMs, durationMs, hasOpened, lot }: Layout['delays'][number]): Command {
    const base = { ...this.#sender(), auctionId: lotIdOf(this.#request.sale.id, lot) }
    return hasOpened
      ? {
          type: 'extend_auction',
          ...base,
          byMs,
          expected: { closesAtMs },
          reason: 'a lot was added before it',
        }
      : { type: 'edit_auction', ...base, patch: { durationMs: durationMs + byMs }, makesRoom: true }
  }
}

function isTimedBySection(sale: SaleView, { section }: Creation['terms']): boolean {
  const { closesAtMs, mode } = termsOfSection(sale.terms, section)
  return section !== undefined && (closesAtMs !== undefined || mode === 'live')
}

function findFault(sale: SaleView, terms: Creation['terms']): string | undefined {
  return placeFault(terms, sale) ?? lotFault(terms, sale.terms) ?? termsFault(terms)
}

export function inCatalogueOrder(steps: readonly Step[]): Step[] {
  return steps
    .map((step) => [placeOfLot(step.result.lot), step] as const)
    .sort(([one], [other]) => (one < other ? -1 : 1))
    .map(([, step]) => step)
}
