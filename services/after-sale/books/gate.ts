/**
 * Asks the books before a lot is packed or sent. Every task of distribution and delivery passes here, with or without a provider.
 *
 * Asking is not a lock. Once a provider may have the request, it is retried to its end, and orders/checker.ts tells staff of a
 * change that came too late. Only a changed address pauses the retries, since each would carry the new one.
 * Source: docs/internals/spec.md AFTER34, AFTER42, AFTER44.
 */
import type { Clock } from '../../../lib/runtime/clock.ts'
import { holdReasons } from '../../../protocol/office/order-marks.ts'
import { callsAtOnce } from '../kit/http-client.ts'
import type { Migration } from '../kit/migrations.ts'
import {
  chooseProvider,
  type Host,
  type Party,
  type ProviderChoice,
  type Reply,
  type Request,
} from '../kit/party.ts'
import type { OrderRow } from '../kit/tables.ts'
import type { Facts, Order } from '../schema/events.ts'
import { isProviderAsked, type OrderAccounting, type Standing } from './books.ts'
import { hasSaleToKeep, parkRefusal, reportRefusal, unparkSettledRefusals } from './carrier-refusal.ts'
import { hasHeard, parkForBooks, parkOnce, unknown, waitFor } from './replies.ts'
import { Waker } from './waker.ts'

/** Up to release 0.9.0, only a request to a provider counted as an attempt. */
export const askedOrders: Migration = `
  update orders set facts = (facts::jsonb || '{"isAsked": true}')::json
  where state in ('preparing', 'delivering') and attempts > 0`

const forgotten = 'the sale is not in the restored state'
const undoneWithNewAddress =
  'the sale was undone, and the address has changed since the carrier was asked. Check with the carrier, then mark the order as failed or delivered'

/** Reads an order's purchase from the books. An order from the `CreateOrder` command has no purchase. */
export async function readStandingOf(
  books: OrderAccounting | undefined,
  { facts: { order }, orderId, state }: Pick<Request, 'facts' | 'orderId' | 'state'>,
  withPosition = false,
): Promise<Standing> {
  if (books === undefined || order === undefined || order.commandId !== undefined) return { status: 'off' }
  const isPacked = state === 'prepared' || state === 'delivering'
  return await books.readStanding({ orderId, order, withPosition, isPacked })
}

/** Call it before a warehouse is first asked, and before staff's mark is committed. */
export async function notePacking(
  books: OrderAccounting | undefined,
  standing: Standing,
  readyFor?: string,
): Promise<void> {
  if (!('purchaseId' in standing)) return
  await books?.recordPacking({ purchaseId: standing.purchaseId, payerId: standing.payerId, readyFor })
}

/** Why the lot must stay, or undefined if it may leave. Providers' tasks and staff's marks both ask this. */
export function findObstacle({ order, parkedFor = [] }: Facts, standing: Standing): string | undefined {
  if (standing.status === 'off') return undefined
  if (standing.status === 'later') return 'earlier sales are still being entered in the books'
  if (standing.status === 'missing')
    return order?.purchaseId === undefined || parkedFor.includes('forgotten') ? undefined : forgotten

  if (standing.mayLeave) return undefined
  if (standing.status === 'void') return 'the purchase was voided'
  if (standing.isHandedOver) return 'the buyer already has the lot'
  return holdReasons[standing.keptFor ?? standing.hold ?? 'unpaid']
}

/** Restored books may have forgotten the sale, or that the lot was collected. */
function parkAfterRestore(request: Request, standing: Standing, timeline: string): Reply | undefined {
  const { facts } = request
  if (findObstacle(facts, standing) === forgotten)
    return parkOnce(
      { request },
      'forgotten',
      `${forgotten}. Retry to send the lot all the same, or mark the order as failed`,
    )

  const wasCollectedEarlier = (facts.collectedIn ?? timeline) !== timeline
  if (!wasCollectedEarlier || !('isHandedOver' in standing) || standing.isHandedOver) return undefined
  return parkOnce(
    { request },
    `collected before ${timeline}`,
    'the lot was collected before a restore. Mark it as collected again, then retry',
  )
}

/** A task that goes to the provider. `news` must be committed first. */
interface Cleared {
  readonly request: Request
  readonly news?: Facts
}

export class Gate implements Party {
  readonly requestsMax: number
  readonly #books: OrderAccounting
  readonly #providers: ProviderChoice<Party>
  readonly #waker: Waker
  /** Each round of tasks has its own. */
  #host: Host | undefined

  constructor(books: OrderAccounting, providers: ProviderChoice<Party>, clock: Clock) {
    this.#books = books
    this.#providers = providers
    this.#waker = new Waker(books, clock)
    this.requestsMax = providers.usual?.requestsMax ?? 2 * callsAtOnce
  }

  async prepare(host: Host): Promise<boolean> {
    this.#host = host
    const readStanding = (row: OrderRow) => readStandingOf(this.#books, row)
    await this.#waker.look(host, { onLots: (lotIds) => unparkSettledRefusals(host, lotIds, readStanding) })
    return true
  }

  async ask(requests: readonly Request[]): Promise<readonly Reply[]> {
    const host = this.#host as Host
    const decisions = await Promise.all(requests.map((request) => this.#decide(request)))
    const cleared = decisions.filter((decision) => 'request' in decision)

    // After a timeout or a pause, a later round may have decided otherwise.
    const isCurrent = this.#host === host && host.isHeld()
    const replies = isCurrent && cleared.length > 0 ? await this.#send(host, cleared) : []
    return decisions.map((one) => ('request' in one ? (replies[cleared.indexOf(one)] ?? unknown) : one))
  }

  async #decide(request: Request): Promise<Reply | Cleared> {
    const { facts, state } = request
    const hasProvider = chooseProvider(this.#providers, request) !== undefined
    const isLeaving = state !== 'unpreparing'
    if (isLeaving && !facts.isAsked && hasHeard(request, 'OrderWithdrawn'))
      return { answer: 'refused', reason: facts.reason ?? 'the sale was undone' }
    if (!isLeaving) return hasProvider ? { request } : waitFor('mark')

    const standing = await this.#consultBooks(request, hasProvider)
    // An address can change outside the books, so this wait does not sleep until they wake it.
    const waitsForAddress = hasProvider && 'purchaseId' in standing && standing.changedAddress !== undefined
    if (facts.isAsked && waitsForAddress)
      return standing.status === 'void' ? parkForBooks(undoneWithNewAddress) : waitFor('address')
    if (facts.isAsked) return hasProvider ? { request } : waitFor('mark')

    const timeline = this.#waker.seen?.timeline ?? ''
    const parked = parkAfterRestore(request, standing, timeline)
    if (parked !== undefined) return parked
    const collectedIn = 'isHandedOver' in standing && standing.isHandedOver ? timeline : null
    if (findObstacle(facts, standing) !== undefined)
      return waitFor(waitsForAddress ? 'address' : 'clearance', { collectedIn })
    if (!hasProvider) return waitFor('mark', { collectedIn, ...(await this.#noteAddress(request, standing)) })

    if (state === 'preparing') await notePacking(this.#books, standing)
    const amendment = 'amendment' in standing ? standing.amendment : undefined
    return { request, news: { isAsked: true, ...(amendment && { amendment }) } }
  }

  async #send(host: Host, cleared: readonly Cleared[]): Promise<readonly Reply[]> {
    const notes = cleared.flatMap(({ news, request: { orderId, state } }) =>
      news ? { orderId, state, facts: news } : [],
    )
    if (notes.length > 0) await host.note(notes)
    const { ofDemo, usual = ofDemo } = this.#providers
    const replies = await (usual as Party).ask(cleared.map(toProviderRequest))
    return await Promise.all(
      cleared.map(({ request }, at) => this.#keepSale(request, replies[at] ?? unknown)),
    )
  }

  async #keepSale(request: Request, reply: Reply): Promise<Reply> {
    if (reply.answer !== 'refused' || !hasSaleToKeep(request)) return reply
    await reportRefusal(this.#books, await readStandingOf(this.#books, request))
    return parkRefusal(reply.reason)
  }

  /** Staff can print a slip from now on, so their mark must count for this address, and not for a later one. */
  async #noteAddress({ facts, state }: Request, standing: Standing): Promise<Facts> {
    if (state !== 'preparing' || facts.readyFor !== undefined || !('payerId' in standing)) return {}
    const [readyFor] = await this.#books.readAddressVersions({ buyerIds: [standing.payerId] })
    return { readyFor }
  }

  /** The desk is warned of a shipment before the last look at the books, so that it cannot hand the lot over unawares. */
  async #consultBooks(request: Request, hasProvider: boolean): Promise<Standing> {
    const { facts, state } = request
    const first = await readStandingOf(this.#books, request)
    if (state !== 'delivering' || !hasProvider || !('shipment' in first)) return first

    const { payerId, purchaseId } = first
    const record = (status: 'with_carrier' | 'failed') =>
      this.#books.recordShipment({ purchaseId, payerId, status })
    const isNews =
      first.shipment === 'none' && (facts.isAsked ? first.changedAddress === undefined : first.mayLeave)
    if (isNews) await record('with_carrier')
    if (facts.isAsked) return first

    const last = isNews ? await readStandingOf(this.#books, request) : first
    if ('shipment' in last && isProviderAsked(last) && !last.mayLeave) await record('failed')
    return last
  }
}

/** Leaves out what the service has noted meanwhile, so that every retry has the same body. */
function toProviderRequest({ news, request }: Cleared): Request {
  const {
    collectedIn: _collected,
    isAsked: _asked,
    parkedFor: _parked,
    readyFor: _ready,
    replaced: _replaced,
    waitsFor: _waits,
    reason,
    ...facts
  } = request.facts
  const order = { ...(facts.order as Order), ...news?.amendment }
  const why = request.state === 'unpreparing' && reason !== undefined && { reason }
  return { ...request, facts: { ...facts, order, ...why } }
}
