/**
 * Writes the audit events of staff acts.
 *
 * With `audit: 'dispatcher'`, that is the whole event. With `audit: 'command'`, the state machine has written it, and any amounts
 * follow in an event `note_amounts` with the same request id.
 *
 * An event is committed before the response leaves, so a download never starts unrecorded. It holds ids, amounts and the names of
 * fields only, because the ledger must have no contact details. Source: docs/reference/spec.md PERMIT4, PERMIT9.
 */
import { hash } from 'node:crypto'
import { snakeCase } from 'es-toolkit'
import { LRUCache } from 'lru-cache'
import { type AuctionId, isId, type SubjectId } from '../../../protocol/ids.ts'
import type { OperationId } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import { bookIdOfRecord, ClusterError, type Command } from '../../../state-cluster/index.ts'
import { isFeatureOn } from '../access/features.ts'
import { firstGroup } from '../access/revoked.ts'
import { hasRole } from '../auth/auth.ts'
import { findHomeId } from '../auth/link-scope.ts'
import { problemAnswer } from '../http/answers.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Call, Outcome } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { chooseMeasure, type Fields, listChanges, measurePayment } from './audit-amounts.ts'
import type { Admitted } from './resources.ts'

/** A request that the policy admitted. */
interface Act {
  readonly id: OperationId
  readonly operation: Operation
  readonly call: Call
  readonly body: Fields
  readonly admitted: Admitted
}

type Note = Extract<Command, { readonly type: 'note_act' }>

const roles = ['operator', 'seller', 'bookkeeper', 'auditor'] as const

const readResponse = ({ body }: HttpAnswer): Fields =>
  typeof body === 'string' && body.startsWith('{') ? JSON.parse(body) : {}

const isRecordId = (id: unknown): id is string =>
  typeof id === 'string' && (bookIdOfRecord(id) !== undefined || isId(id))

function findPerson(
  { body, call: { params }, operation }: Act,
  response: Fields,
  object?: string,
): SubjectId | undefined {
  const isOfPerson = /^\/(buyers|people|consignors)\b/.test(operation.path)
  // An event's amounts are those of its invoice, even if the request names another buyer.
  const payerId = operation.resource === 'invoice' && response['bidderId']
  const candidates = [
    isOfPerson && object,
    payerId,
    params['consignorId'],
    body['bidderId'],
    response['bidderId'],
  ]
  return candidates.find(isId) as SubjectId | undefined
}

/** Only a repeated command is the same act, and the later pages of an export belong to its first. */
function identify(
  { body, call, id }: Act,
  answer: HttpAnswer,
): { readonly key: string; readonly isNew: boolean } {
  const { query, request, requestId } = call
  const isDownload = request.method === 'GET' || answer.stream !== undefined
  const parts = [identityOf(call).subject, request.path, id, ...(isDownload ? [] : [requestId, body])]
  return { key: hash('sha256', JSON.stringify(parts)), isNew: isDownload && !Object(query).after }
}

export class AuditLog {
  /** A retry that reaches this server again writes no second event. On another server it does, with the same `request`. */
  readonly #written = new LRUCache<string, true>({ max: 10_000, ttl: 3_600_000 })

  /** Runs the handler. Returns its response once the event is committed, and otherwise a problem that asks for a retry. */
  async record(act: Act, handle: () => Outcome): Promise<HttpAnswer> {
    const { admitted, body, call, id, operation } = act
    const isWhole = operation.audit === 'dispatcher'
    const measure = chooseMeasure(operation, call, body)
    const role = roles.find((one) => hasRole(call.identity, one))
    // Only staff use an operation that is closed to bidders, even on a record of their own.
    const isStaffAct = admitted.isGranted || operation.allow?.includes('bidder') === false
    if (!isStaffAct || body['dryRun'] === true || role === undefined || !(isWhole || measure)) return handle()
    const hasDetails = await isFeatureOn(call.cluster, 'staff_jobs')
    if (!hasDetails && !(isWhole && (role === 'operator' || role === 'seller'))) return handle()

    const before = hasDetails && (await measure?.())
    const answer = await handle()
    if (answer.status >= 300) return answer
    const { isNew, key } = identify(act, answer)
    if (!isNew && this.#written.has(key)) return answer
    const response = operation.method === 'GET' ? {} : readResponse(answer)
    const isCreated = answer.status === 201
    const createdId = [isCreated && response['id']].find(isRecordId)
    try {
      const figures =
        before &&
        measure &&
        ((isCreated && measurePayment(body, response)) || ([before, await measure(createdId)] as const))
      const amounts = figures ? listChanges(...figures) : []
      if (!isWhole && amounts.length === 0) return answer
      const object = [call.params['id'], createdId, call.params['table']].find(isRecordId)
      const note: Note = {
        ...{
          type: 'note_act',
          act: isWhole ? snakeCase(id) : 'note_amounts',
          actor: identityOf(call).subject,
          role,
        },
        ...(object !== undefined && { object }),
        ...(operation.method !== 'GET' && { request: call.requestId }),
        ...(hasDetails && describe(act, response, object)),
        ...(amounts.length > 0 && { amounts }),
      }
      const homeId = note.home ?? admitted.homeId
      const groupId =
        homeId === undefined ? firstGroup(call.cluster) : call.cluster.groupOf(homeId as AuctionId)
      if (!(await call.cluster.propose(groupId, note)).ok) return askForRetry(call, answer)
      this.#written.set(key, true)
      return answer
    } catch (error) {
      if (error instanceof ClusterError) return askForRetry(call, answer)
      throw error
    }
  }
}

function describe(
  act: Act,
  response: Fields,
  object: string | undefined,
): Pick<Note, 'fields' | 'home' | 'person'> {
  const { admitted, body, operation } = act
  const homeId = [admitted.homeId, body['repriceSaleId']].find(isRecordId)
  const home = homeId && findHomeId(homeId)
  const person = findPerson(act, response, object)
  return {
    ...(home && home !== findHomeId(object ?? '') && { home }),
    ...(person && { person }),
    ...(operation.method === 'PATCH' && { fields: Object.keys(body) }),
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
