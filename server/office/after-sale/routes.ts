/**
 * HTTP handlers for after-sale orders, in deployments that enable them.
 *
 * These routes show orders, and let staff mark steps that have no provider and retry parked orders. An order
 * is visible to its buyer, its seller and operators. To anyone else it does not exist.
 * Source: docs/guides/after-sale.md; docs/internals/spec.md AFTER11.
 */

import { pageLimitMax } from '../../../protocol/limits.ts'
import type {
  MarkOutcome,
  OfferBody,
  OrderRetriedBody,
  OrderSagaBody,
  OrderTotalsBody,
  ParkedOrdersBody,
  SaleOrderBody,
  SaleOrdersBody,
  SimulatedOrder,
  StaffMark,
} from '../../../protocol/office/after-sale.ts'
import type { OrderWait } from '../../../protocol/office/order-marks.ts'
import type { afterSaleOperations } from '../../../protocol/operations/after-sale.ts'
import { may } from '../../engine/access/policy.ts'
import { actsAs, listOwnIds, owns, subjectOf } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import type { OrderRecordSource } from '../reports/order-export.ts'
import type { OrderHealthSource } from './health.ts'
import { nameBuyers } from './order-names.ts'
import { refuseMark } from './policy.ts'
import { undoSimulation } from './undo-simulation.ts'

/** A filter for orders. An absent field matches all. */
export interface WantedOrders {
  readonly limit: number
  readonly buyer?: string
  readonly seller?: string
  readonly auction?: string
  readonly waitsFor?: OrderWait | 'anything'
  readonly parkedIds?: readonly string[]
}

interface Survey {
  /** Why each parked order needs a person, by id. */
  readonly reasons: ReadonlyMap<string, string>
  readonly servicesDown: readonly string[]
}

/** The queries that the after-sale services answer. */
export interface OrderDesk extends OrderHealthSource, OrderRecordSource {
  order(id: string): Promise<SaleOrderBody | undefined>
  orders(wanted: WantedOrders): Promise<readonly SaleOrderBody[]>
  parked(limit: number): Promise<ParkedOrdersBody['parked']>
  survey(): Promise<Survey>
  saga(id: string): Promise<OrderSagaBody | undefined>
  totals(range: { readonly from?: number; readonly to?: number }): Promise<OrderTotalsBody | undefined>
  offers(wanted: { readonly bidder: string; readonly limit: number }): Promise<readonly OfferBody[]>
  answerOffer(answer: {
    readonly id: string
    readonly bidder: string
    readonly accept: boolean
  }): Promise<OfferBody | undefined>
  mark(mark: StaffMark): Promise<MarkOutcome | undefined>
  retry(id: string): Promise<OrderRetriedBody | undefined>
  /** Undefined while the operator has all orders simulated. */
  simulated(): Promise<readonly SimulatedOrder[] | undefined>
}

/** Reads the simulated orders that the data folder keeps from an earlier start. */
export type ReadStoredSimulations = () => Promise<readonly SimulatedOrder[]>

/** `desk` returns `undefined` until the services have started. Without `desk`, after-sale is disabled. */
export function afterSaleHandlers(
  desk: (() => OrderDesk | undefined) | undefined,
  readStored: ReadStoredSimulations = async () => [],
): Pick<Handlers, keyof typeof afterSaleOperations> {
  const asked = async (ask: (desk: OrderDesk) => Promise<HttpAnswer>): Promise<HttpAnswer> => {
    if (desk === undefined) return noOrder('orders are not enabled: start the server with `--after-sale`')
    const found = desk()
    try {
      if (found !== undefined) return await ask(found)
    } catch (error) {
      if ((error as { readonly retryable?: boolean }).retryable !== true) throw error
    }
    return problemAnswer('unavailable', {
      detail: 'orders cannot be read right now; auctions are not affected',
    })
  }
  const byId = (
    id: string | undefined,
    missing: string,
    ask: (desk: OrderDesk, id: string) => Promise<object | undefined>,
  ) =>
    asked(async (found) =>
      okOr(missing, id !== undefined && orderIdShape.test(id) ? await ask(found, id) : undefined),
    )
  return {
    listSaleOrders: (call) => asked((found) => listOrders(found, call, call.query)),
    showSaleOrder: (call) =>
      byId(call.params['id'], 'there is no such order', async (found, id) => {
        const order = await found.order(id)
        const reader = identityOf(call)
        const isParty = owns(reader, order?.buyerId) || actsAs(reader, order?.sellerId)
        if (order === undefined || !(isParty || may(reader, 'orders.manage'))) return undefined
        return (await nameBuyers(call, [addParking(order, await surveyFor(found, call))]))[0]
      }),
    markOrder: (call, mark) => asked((found) => markOrder(found, call, mark)),
    listParkedOrders: ({ query }) =>
      asked(async (found) =>
        jsonAnswer(200, { parked: await found.parked(query.limit) } satisfies ParkedOrdersBody),
      ),
    retryOrder: ({ params }) =>
      byId(params['id'], 'no order with this id is parked', (found, id) => found.retry(id)),
    undoSimulation: async (call, body) =>
      desk === undefined
        ? readStored().then(
            (orders) => undoSimulation(call, body, orders),
            (error: Error) =>
              problemAnswer('unavailable', { detail: `the stored orders cannot be read: ${error.message}` }),
          )
        : asked(async (found) => undoSimulation(call, body, await found.simulated())),
    showOrderSaga: ({ params }) =>
      byId(params['id'], 'reporting has no events of this order', (found, id) => found.saga(id)),
    showOrderTotals: ({ query }) =>
      asked(async (found) =>
        okOr('reporting is not enabled: see docs/guides/after-sale.md', await found.totals(query)),
      ),
    listOffers: (call) =>
      asked(async (found) => {
        const lists = await Promise.all(
          listOwnIds(identityOf(call)).map((bidder) => found.offers({ ...call.query, bidder })),
        )
        const offers = lists.flat().sort((one, other) => other.expiresAt - one.expiresAt)
        return jsonAnswer(200, { offers: offers.slice(0, call.query.limit) })
      }),
    answerOffer: (call, { accept }) =>
      byId(call.params['id'], 'you have no such offer', async (found, id) => {
        for (const bidder of listOwnIds(identityOf(call))) {
          const offer = await found.answerOffer({ id, accept, bidder })
          if (offer !== undefined) return offer
        }
        return undefined
      }),
  }
}

/** Only operators see why orders are parked. */
const surveyFor = async (found: OrderDesk, call: Call): Promise<Survey | undefined> =>
  may(identityOf(call), 'orders.manage') ? await found.survey() : undefined

function addParking(order: SaleOrderBody, survey: Survey | undefined): SaleOrderBody {
  const parkedReason = survey?.reasons.get(order.id)
  return parkedReason === undefined ? order : { ...order, waitsFor: 'person', parkedReason }
}

async function listOrders(found: OrderDesk, call: Call, query: WantedOrders): Promise<HttpAnswer> {
  const reader = identityOf(call)
  const { limit, seller, waitsFor } = query
  const survey = await surveyFor(found, call)

  // Anybody but an operator or the seller in question sees only their own purchases. Those are filtered as their buyer sees them.
  const wanted: WantedOrders[] =
    survey !== undefined || actsAs(reader, seller)
      ? [{ ...query, ...(waitsFor && survey && { parkedIds: [...survey.reasons.keys()] }) }]
      : listOwnIds(reader).map((buyer) => ({
          ...query,
          buyer,
          ...(waitsFor && { waitsFor: 'anything', limit: pageLimitMax }),
        }))
  const listed = (await Promise.all(wanted.map((one) => found.orders(one)))).flat()
  const shown = await nameBuyers(
    call,
    listed.map((order) => addParking(order, survey)),
  )
  const isWanted = (order: SaleOrderBody): boolean =>
    waitsFor === undefined ||
    (waitsFor === 'anything' ? order.waitsFor !== undefined : order.waitsFor === waitsFor)

  return jsonAnswer(200, {
    orders: shown.filter(isWanted).slice(0, limit),
    ...(waitsFor && survey && { servicesDown: survey.servicesDown }),
  } satisfies SaleOrdersBody)
}

async function markOrder(
  found: OrderDesk,
  call: Call,
  mark: Parameters<Handlers['markOrder']>[1],
): Promise<HttpAnswer> {
  const { id = '' } = call.params
  const staff = identityOf(call)
  const order = orderIdShape.test(id) ? await found.order(id) : undefined
  if (order === undefined) return noOrder('there is no such order')
  const refusal = await refuseMark(call, order, mark.status)
  if (refusal !== undefined) return refusal
  const outcome = await found.mark({ ...mark, id, by: subjectOf(staff) })
  if (outcome === undefined) return noOrder('there is no such order')
  if ('conflict' in outcome) return problemAnswer('state_changed', { detail: outcome.conflict })
  return okOr('there is no such order', (await nameBuyers(call, [outcome.order]))[0])
}

const orderIdShape = /^[ -~]{1,128}$/

const okOr = (missing: string, body: object | undefined): HttpAnswer =>
  body === undefined ? noOrder(missing) : jsonAnswer(200, body)

const noOrder = (detail: string): HttpAnswer => problemAnswer('not_found', { detail })
