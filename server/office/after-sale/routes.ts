/**
 * HTTP handlers for after-sale orders, in deployments that enable them.
 *
 * These routes show orders, and let staff mark steps that have no provider and retry parked orders. policy.ts says who may do what.
 * Source: docs/guides/after-sale.md; docs/internals/spec.md AFTER11.
 */

import type { ParkedOrdersBody, SimulatedOrder } from '../../../protocol/office/after-sale.ts'
import type { afterSaleOperations } from '../../../protocol/operations/after-sale.ts'
import { listOwnIds } from '../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { markOrder, markOrders } from './mark-orders.ts'
import { askOrderDesk, type FindOrderDesk, type OrderDesk, orderIdShape } from './order-desk.ts'
import { noOrderAnswer } from './policy.ts'
import { listOrders, readOrder } from './read-orders.ts'
import { undoSimulation } from './undo-simulation.ts'

export type { OrderDesk }

/** Reads the simulated orders that the data folder keeps from an earlier start. */
export type ReadStoredSimulations = () => Promise<readonly SimulatedOrder[]>

const defaultOffers =
  'For an offer of makeOffer, use listBuyerOffers (GET /buyers/:id/offers) and answerPurchaseOffer (POST /offers/:id/answer)'

const refuseOffersWithoutDesk = (desk: FindOrderDesk): HttpAnswer | undefined =>
  desk === undefined ? noOrderAnswer(`this operation needs \`--after-sale\`. ${defaultOffers}`) : undefined

export function afterSaleHandlers(
  desk: FindOrderDesk,
  readStored: ReadStoredSimulations = async () => [],
): Pick<Handlers, keyof typeof afterSaleOperations> {
  const asked = (ask: (desk: OrderDesk) => Promise<HttpAnswer>) => askOrderDesk(desk, ask)
  const byId = (
    id: string | undefined,
    missing: string,
    ask: (desk: OrderDesk, id: string) => Promise<object | undefined>,
  ) =>
    asked(async (found) =>
      okOr(missing, id !== undefined && orderIdShape.test(id) ? await ask(found, id) : undefined),
    )
  return {
    listSaleOrders: (call) => asked((found) => listOrders(found, call)),
    showSaleOrder: (call) =>
      byId(call.params['id'], 'there is no such order', (found, id) => readOrder(found, call, id)),
    markOrder: (call, mark) => asked((found) => markOrder(found, call, mark)),
    markOrders: (call, marks) => asked((found) => markOrders(found, call, marks)),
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
      refuseOffersWithoutDesk(desk) ??
      asked(async (found) => {
        const lists = await Promise.all(
          listOwnIds(identityOf(call)).map((bidder) => found.offers({ ...call.query, bidder })),
        )
        const offers = lists.flat().sort((one, other) => other.expiresAt - one.expiresAt)
        return jsonAnswer(200, { offers: offers.slice(0, call.query.limit) })
      }),
    answerOffer: (call, { accept }) =>
      refuseOffersWithoutDesk(desk) ??
      byId(
        call.params['id'],
        `you have no such offer of the after-sale services. ${defaultOffers}`,
        async (found, id) => {
          for (const bidder of listOwnIds(identityOf(call))) {
            const offer = await found.answerOffer({ id, accept, bidder })
            if (offer !== undefined) return offer
          }
          return undefined
        },
      ),
  }
}

const okOr = (missing: string, body: object | undefined): HttpAnswer =>
  body === undefined ? noOrderAnswer(missing) : jsonAnswer(200, body)
