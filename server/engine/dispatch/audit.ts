/**
 * Writes the audit events of staff acts.
 *
 * With `byDispatcher`, that is the whole event. With `byCommand`, the state machine has written it, and any amounts
 * and changed settings follow in an event `note_amounts` with the same request id.
 *
 * An event is committed before the response leaves, so a download never starts unrecorded. It holds only ids, amounts, a stated
 * reason and the names of fields, because the ledger must have no contact details. Source: docs/internals/spec.md PERMIT4, PERMIT9.
 */
import { hash } from 'node:crypto'
import { snakeCase } from 'es-toolkit'
import { LRUCache } from 'lru-cache'
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'
import { type AuctionId, isId, type SubjectId } from '../../../protocol/ids.ts'
import { type Audit, isDryRun, isLaterPage } from '../../../protocol/operations/effects.ts'
import { amountsAct } from '../../../protocol/operations/history-lines.ts'
import type { OperationId } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { bookIdOfRecord, ClusterError, type Command } from '../../../state-cluster/engine.ts'
import { type Fields, readField } from '../access/fields.ts'
import type { Admitted } from '../access/guards.ts'
import type { ActPart, Meter, OwedMeter } from '../access/meters.ts'
import { firstGroup } from '../access/revoked.ts'
import { actsForHouse, hasRole } from '../auth/auth.ts'
import { subjectOf } from '../auth/caller.ts'
import { findHomeId } from '../auth/link-scope.ts'
import { problemAnswer } from '../http/answers.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Call, Outcome } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'

/** A request that the policy admitted. */
interface Act {
  readonly id: OperationId
  readonly operation: Operation
  readonly audit: Audit
  readonly meter: Meter | undefined
  readonly owedMeter: OwedMeter | undefined
  readonly call: Call
  readonly body: Fields
  readonly admitted: Admitted
}

type Note = Extract<Command, { readonly type: 'note_act' }>

/** The most amounts that one audit event holds. */
const amountsMax = 128

/** The most `fields` that one audit event holds. */
const fieldsMax = 64

const roles = ['seller', 'bookkeeper', 'auditor'] as const

const readResponse = ({ body }: HttpAnswer): Fields =>
  typeof body === 'string' && body.startsWith('{') ? JSON.parse(body) : {}

const isRecordId = (id: unknown): id is string =>
  typeof id === 'string' && (bookIdOfRecord(id) !== undefined || isId(id))

/** Only a repeated command is the same act, and the later pages of an export belong to its first. */
function identify(
  { body, call, id }: Act,
  answer: HttpAnswer,
): { readonly key: string; readonly isNew: boolean } {
  const { query, request, requestId } = call
  const isDownload = request.method === 'GET' || answer.stream !== undefined
  const parts = [subjectOf(identityOf(call)), request.path, id, ...(isDownload ? [] : [requestId, body])]
  return { key: hash('sha256', JSON.stringify(parts)), isNew: isDownload && !isLaterPage(query) }
}

export class AuditLog {
  /** A retry that reaches this server again writes no second event. On another server it does, with the same `request`. */
  readonly #written = new LRUCache<string, true>({ max: 10_000, ttl: 3_600_000 })
  /** The acts in flight, by their actor. */
  readonly #running = new KeyedCounts()
  /** The actors who have had several acts in flight since they last had none. */
  readonly #overlapping = new Set<string>()

  /** Runs the handler. Returns its response once the events are committed, and otherwise a problem that asks for a retry. */
  async record(act: Act, handle: () => Outcome): Promise<HttpAnswer> {
    const actor = subjectOf(act.call.identity) ?? ''
    this.#running.add(actor, 1)
    if (this.#running.get(actor) > 1) this.#overlapping.add(actor)

    try {
      return await this.#record(act, handle)
    } finally {
      this.#running.add(actor, -1)
      if (this.#running.get(actor) === 0) this.#overlapping.delete(actor)
    }
  }

  async #record(act: Act, handle: () => Outcome): Promise<HttpAnswer> {
    const { admitted, audit, body, call, meter, operation } = act
    const isWhole = audit.by === 'dispatcher'
    const role = actsForHouse(call.identity) ? 'operator' : roles.find((one) => hasRole(call.identity, one))
    // Only staff use an operation that is closed to bidders, even on a record of their own.
    const isStaffAct = admitted.isGranted || operation.allow?.includes('bidder') === false
    if (!isStaffAct || isDryRun(body) || role === undefined) return handle()
    const owedIn = act.owedMeter && operation.method !== 'GET' ? findHome(act) : undefined
    if (!isWhole && meter === undefined && owedIn === undefined) return handle()

    const readParts = await meter?.(call, body)
    const readOwed = owedIn === undefined ? undefined : await act.owedMeter?.(call, owedIn, audit)
    const answer = await handle()
    if (answer.status >= 300) return answer
    const { isNew, key } = identify(act, answer)
    if (!isNew && this.#written.has(key)) return answer
    const response = operation.method === 'GET' ? {} : readResponse(answer)
    try {
      const [first = { amounts: [] }, ...others] = (await readParts?.(response)) ?? []
      const owed = (await readOwed?.()) ?? []
      const isOverlapped = this.#overlapping.has(subjectOf(identityOf(call)))
      for (const part of [addOwed(first, owed, isOverlapped), ...others]) {
        if (!isWhole && part.amounts.length === 0 && !part.fields?.length) continue
        const { details, facts } = describe(act, response, part)
        const note: Note = { type: 'note_act', role, ...facts, ...details }
        const homeId = note.home ?? admitted.homeId
        const groupId =
          homeId === undefined ? firstGroup(call.cluster) : call.cluster.groupOf(homeId as AuctionId)
        if (!(await call.cluster.propose(groupId, note)).ok) return askForRetry(call, answer)
      }
      this.#written.set(key, true)
      return answer
    } catch (error) {
      if (error instanceof ClusterError) return askForRetry(call, answer)
      throw error
    }
  }
}

/** The sale or standalone auction that a request names, as far as that is known before its response. */
function findHome({ admitted, audit, body, call }: Act): string | undefined {
  const named = audit.home && readField({ path: call.params, body, response: {} }, audit.home)
  const homeId = [named, admitted.homeId].find(isRecordId)
  return homeId && findHomeId(homeId)
}

/**
 * An act whose own amounts already show the same change of a balance does not show it twice. `owed` covers all that the
 * actor did meanwhile, so if acts overlapped, the act's own balance is the better figure.
 */
function addOwed(part: ActPart, owed: ActPart['amounts'], isOverlapped: boolean): ActPart {
  const balance = part.amounts.find(({ name }) => name === 'balance')
  if (isOverlapped && balance !== undefined) return part
  const isShown = owed.every(({ after, before }) => before === balance?.before && after === balance?.after)
  return isShown ? part : { ...part, amounts: [...part.amounts, ...owed].slice(0, amountsMax) }
}

interface Description {
  readonly facts: Pick<Note, 'act' | 'actor' | 'object' | 'reason' | 'request'>
  readonly details: Pick<Note, 'amounts' | 'fields' | 'home' | 'person'>
}

function listFields(
  { audit: { mark }, body, operation }: Act,
  response: Fields,
  home: string | undefined,
): string[] | undefined {
  if (mark === undefined) return operation.method === 'PATCH' ? Object.keys(body) : undefined

  const sources = { body, response }
  const orders = (mark.orders ? readField(sources, mark.orders) : [response]) as Fields[]
  const lots = orders
    .flatMap(({ auctionId }) => lotOfId(String(auctionId)) ?? [])
    .filter(({ saleId }) => saleId === home)
    .map(({ number }) => number)
  return [mark.read(body), ...lots].slice(0, fieldsMax)
}

function describe(act: Act, response: Fields, part: ActPart): Description {
  const { admitted, audit, body, call, id, operation } = act
  const sources = { path: call.params, body, response }
  const record = audit.record ? readField(sources, audit.record) : Object.values(call.params)[0]
  const object = isRecordId(record) ? record : undefined
  const homeId = [part.home, audit.home && readField(sources, audit.home), admitted.homeId].find(isRecordId)
  const home = homeId && findHomeId(homeId)
  const person = audit.concerns
    .map((name) => (name === 'owner' ? admitted.ownerId : readField(sources, name)))
    .find(isId) as SubjectId | undefined
  const reason = audit.reason && readField(sources, audit.reason)
  const fields = part.fields?.slice(0, fieldsMax) ?? listFields(act, response, home)

  return {
    facts: {
      act: audit.by === 'dispatcher' ? snakeCase(id) : amountsAct,
      actor: subjectOf(identityOf(call)),
      ...(object !== undefined && { object }),
      ...(operation.method !== 'GET' && { request: call.requestId }),
      ...(typeof reason === 'string' && { reason }),
    },
    details: {
      ...(home && home !== findHomeId(object ?? '') && { home }),
      ...(person && { person }),
      ...(fields && { fields }),
      ...(part.amounts.length > 0 && { amounts: part.amounts }),
    },
  }
}

function askForRetry({ request }: Call, { stream }: HttpAnswer): HttpAnswer {
  stream?.destroy()
  return request.method === 'GET' || stream !== undefined
    ? problemAnswer('unavailable', {
        detail: 'the download could not be entered in the audit log: try again',
      })
    : problemAnswer('outcome_unknown', {
        detail:
          'this was done, but may be missing from the audit log: send it again with the same Idempotency-Key',
      })
}
