/**
 * Release fixtures of the after-sale services, from 0.9.0 on: orders that wait at each step, are parked, or are delivered.
 * From 0.10.0 on, they have every state. Payment and delivery have providers, and staff mark the packing.
 *
 *   orders-stopped   the data directory after SIGTERM, with the services' PostgreSQL
 *   orders-answers   `KeptOrders` as JSON
 *
 * scripts/release/keep-orders.ts writes these parts beside the other parts of a release (tests/support/releases.ts).
 */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { json } from 'node:stream/consumers'
import { call, type House } from './processes.ts'
import { isAtLeast } from './releases.ts'
import type { Json } from './stripe/account.ts'

/** The lots, in the order of their numbers, named for what happened to them. Every lot has a buyer of its own. */
const keptLots = [
  // The provider has been asked for the money, and has not answered.
  'charging',
  'packing',
  // The carrier has been asked, and has not answered.
  'shipping',
  'delivered',
  // Twenty units, delivered.
  'multiplied',
  // The delivery failed, and the provider refused the refund, which parks the order.
  'refused',
  // Delivered, and then merged into another record or lowered in price. Release 0.9.0 parks each, and makes a second order.
  'merged',
  'corrected',
  // From 0.10.0 on. Paid, and then raised to 110.00, so the books hold the lot.
  'held',
  // Sold on paper, so nothing is charged, and released unpaid.
  'released',
  // Paid, and collected at the desk.
  'collected',
  // Paid, voided and refunded.
  'cancelled',
  // From 0.11.0 on. Paid, and then held by staff, or for 40.00 of unpaid shipping.
  'stopped',
  'freight',
] as const
export type KeptLot = (typeof keptLots)[number]

export function listKeptLots(version: string): readonly KeptLot[] {
  if (isAtLeast(version, '0.11.0')) return keptLots
  return keptLots.slice(0, keptLots.indexOf(isAtLeast(version, '0.10.0') ? 'stopped' : 'held'))
}

export const toLotNumber = (lot: KeptLot): string => String(keptLots.indexOf(lot) + 1)

export interface ProviderCall {
  readonly key: string
  readonly lot: KeptLot
  readonly want: string
  readonly total: number
}

export interface KeptOrders {
  readonly stoppedAtMs: number
  readonly saleId: string
  /** PostgreSQL needs its empty directories too. */
  readonly directories: readonly string[]
  readonly orders: readonly Json[]
  readonly done: readonly ProviderCall[]
  /** The keys of all calls, also of those that were not carried out. */
  readonly askedKeys: readonly string[]
}

/** A payment provider and a carrier, which carry out each key once. */
export class RecordingProviders {
  readonly done: ProviderCall[] = []
  readonly askedKeys = new Set<string>()
  /** Only 200 carries a call out. */
  chooseStatus: (call: ProviderCall) => number = () => 200

  readonly #server = createServer(async (request, response) => {
    const { order, want } = (await json(request)) as Json
    const key = String(request.headers['idempotency-key'])
    const lot = keptLots.find((one) => order.auctionId.endsWith(`:${toLotNumber(one)}`)) as KeptLot
    const asked: ProviderCall = { key, want, lot, total: order.total }
    this.askedKeys.add(key)

    const isDone = this.done.some((earlier) => earlier.key === key)
    const status = isDone ? 200 : this.chooseStatus(asked)
    if (status === 200 && !isDone) this.done.push(asked)
    response.writeHead(status).end('{}')
  })

  /** Resolves with the settings of a server that uses these providers. */
  async listen(): Promise<NodeJS.ProcessEnv> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening')
    const url = `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/`
    return { MARTILLO_AFTER_SALE: 'true', MARTILLO_PAYMENTS_URL: url, MARTILLO_DELIVERY_URL: url }
  }

  close(): void {
    this.#server.close().closeAllConnections()
  }
}

/** Posts the body, or reads if there is none. Rejects if the request is refused. */
export async function askHouse(
  house: House,
  path: string,
  body?: object,
  token = house.operatorToken(),
): Promise<Json> {
  const response = await call(house.url, body ? 'POST' : 'GET', path, { token, body })
  if (response.status >= 300) throw new Error(`${path}: ${JSON.stringify(response.body)}`)
  return response.body
}
