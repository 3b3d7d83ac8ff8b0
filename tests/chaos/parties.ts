/**
 * A payment provider, a warehouse and a carrier, each behind a door of its own.
 *
 * They speak the protocol of docs/guides/after-sale.md, refuse some things and are not ready with others at once.
 * Invariant: one key is decided once, and every repeat gets the first answer. `acts` has what was really done.
 */
import type { RequestListener } from 'node:http'
import type { Random } from '../../lib/runtime/random.ts'
import type { Act } from './audit-orders.ts'
import { Door } from './door.ts'

export const partyNames = ['payments', 'distribution', 'delivery'] as const
export type PartyName = (typeof partyNames)[number]

/** What each can refuse, and how it says so. What turns an order around is never refused. */
const refusals: Readonly<Record<string, number>> = { taking: 402, preparing: 409, delivering: 422 }
/** Of those that are asked for the first time. */
const notYetShare = 0.05

/** These buyers are never refused, and this one always is, so that a test knows how many orders their lots get. */
export const trustedBuyers = ['ada', 'bob']
export const refusedBuyer = 'broke'

interface Asked {
  readonly want: string
  readonly orderId: string
  readonly order: { readonly total: number; readonly buyerId: string; readonly auctionId: string }
}

export interface Parties {
  readonly doors: Readonly<Record<PartyName, Door>>
  readonly acts: readonly Act[]
  /** Requests that came again under a key that was decided. */
  readonly repeats: number
  close(): void
}

/** `holds` keeps a request undecided for as long as it returns true. */
export async function openParties(
  random: Random,
  { refusedShare = 0.03, holds = (_: Asked): boolean => false } = {},
): Promise<Parties> {
  const decided = new Map<string, number>()
  const acts: Act[] = []
  let repeats = 0

  function decide(key: string, { order, orderId, want }: Asked): number {
    const known = decided.get(key)
    if (known !== undefined) {
      repeats++
      return known
    }
    if (holds({ order, orderId, want }) || random.chance(notYetShare)) return 202
    const refusal = refusals[want]
    const isRefused =
      order.buyerId === refusedBuyer ||
      (!trustedBuyers.includes(order.buyerId) && random.chance(refusedShare))
    const status = refusal !== undefined && isRefused ? refusal : 200
    decided.set(key, status)
    if (status === 200) acts.push({ orderId, state: want, amount: order.total })
    return status
  }

  const inside: RequestListener = (request, response) => {
    const chunks: Buffer[] = []
    request.on('data', (chunk: Buffer) => chunks.push(chunk))
    request.on('end', () => {
      const status = decide(
        String(request.headers['idempotency-key']),
        JSON.parse(Buffer.concat(chunks).toString()) as Asked,
      )
      response.writeHead(status, { 'content-type': 'application/json' })
      response.end(status > 299 ? '{"reason":"not today"}' : '{}')
    })
  }

  const doors = {
    payments: await Door.open(inside),
    distribution: await Door.open(inside),
    delivery: await Door.open(inside),
  }
  return {
    doors,
    acts,
    get repeats() {
      return repeats
    },
    close() {
      for (const door of Object.values(doors)) door.close()
    },
  }
}
