/**
 * Creates one lot for each format and state, through the public API.
 */
import { commitmentOf } from '../../../protocol/auctions/commitments.ts'
import { auctionFormats, factsOfFormat } from '../../../protocol/auctions/formats.ts'
import type { TestHouse } from '../../../server/testing/test-server.ts'
import type { Cluster } from '../../../state-cluster/index.ts'

export type Server = TestHouse<Cluster>

export const dayMs = 86_400_000

export interface Lot {
  readonly id: string
  readonly saleId: string
  readonly variant: string
  readonly state: LotState
}

/** `ann` and `bob` bid, `eve` never does, and `sam` sells. */
const rolesBySubject = {
  ann: 'bidder',
  bob: 'bidder',
  eve: 'bidder',
  sam: 'seller',
  ava: 'auditor',
  rex: 'reader',
} as const

export type Caller = keyof typeof rolesBySubject | 'operator' | 'anonymous'
export type Tokens = ReadonlyMap<Caller, string | undefined>

export const roleOf = (caller: Caller): string =>
  caller === 'operator' || caller === 'anonymous' ? caller : rolesBySubject[caller]

export async function issueTokens(server: Server): Promise<Tokens> {
  const tokens = new Map<Caller, string | undefined>([
    ['anonymous', undefined],
    ['operator', server.operatorToken],
  ])
  for (const [subject, role] of Object.entries(rolesBySubject))
    tokens.set(subject as Caller, await server.tokenFor(subject, role))
  return tokens
}

type Terms = Readonly<Record<string, number | string>>

const requiredTerms: Readonly<Record<string, Terms>> = {
  dutch: { floor: 9_900, fallBy: 100, fallEveryMs: dayMs / 2 },
  multi_unit: { quantity: 2 },
}

/** Every format in the registry, and the terms that change what a format shows. */
const variants: readonly { name: string; format: string; formatTerms: Terms }[] = [
  ...Object.keys(auctionFormats).map((format) => ({
    name: format,
    format,
    formatTerms: requiredTerms[format] ?? {},
  })),
  { name: 'ranked', format: 'reverse', formatTerms: { visibility: 'rank' } },
  { name: 'committed', format: 'sealed', formatTerms: { revealForMs: dayMs } },
]

/** These are auctions of their own. Sales take only formats in which the price rises and one item is sold. */
const standalone = ['reverse', 'ranked', 'multi_unit', 'committed']

/** The steps to each state. A lot starts open, unless its first step is `schedule`. */
const stepsByState = {
  scheduled: ['schedule'],
  absentee: ['schedule', 'bid'],
  absenteeWithdrawn: ['schedule', 'bid', 'withdraw'],
  absenteeOpened: ['schedule', 'bid', 'open'],
  absenteeCancelled: ['schedule', 'bid', 'cancel'],
  empty: [],
  open: ['bid'],
  retracted: ['bid', 'retract-bid'],
  paused: ['bid', 'pause'],
  sold: ['bid', 'close'],
  passed: ['close'],
  cancelled: ['bid', 'cancel'],
  reopened: ['bid', 'close', 'reopen'],
  withoutSale: ['bid', 'close'],
  archived: ['bid', 'close', 'cancel'],
  archivedUnopened: ['schedule', 'bid', 'cancel'],
  removed: ['bid', 'close', 'cancel'],
} as const

export type LotState = keyof typeof stepsByState
export const lotStates = Object.keys(stepsByState) as LotState[]

/**
 * Creates one sale per variant, with a lot in each of the states. A step that a format does not have (a sealed lot cannot be
 * reopened) is refused, and the lot stays as it was.
 */
export async function createLots(server: Server, states: readonly LotState[], nowMs: number): Promise<Lot[]> {
  const tokens = await issueTokens(server)
  const post = (caller: Caller, path: string, body: object = {}) =>
    server.ask(path, { token: tokens.get(caller), body })
  const create = async (path: string, body: object): Promise<string> => {
    const { status, text, body: created } = await post('sam', path, body)
    if (status !== 201) throw new Error(`POST ${path} ${JSON.stringify(body)}: ${text}`)
    return String(created['id'])
  }

  async function bid(auctionId: string, { format, name }: (typeof variants)[number]): Promise<void> {
    const step = factsOfFormat(format).direction === 'rising' ? 2_000 : -2_000
    for (const [at, bidder] of (['ann', 'bob'] as const).entries()) {
      const amount = 10_000 + (at + 1) * step
      const commitment = commitmentOf({ amount, auctionId, bidder, nonce: 'a'.repeat(32) } as never)
      if (name === 'committed') await post(bidder, `/auctions/${auctionId}/commit-bid`, { commitment })
      else await post(bidder, '/bids', { auctionId, amount })
    }
  }

  async function createSale(variant: (typeof variants)[number]): Promise<Lot[]> {
    const { format, formatTerms, name } = variant
    const saleId = await create('/sales', { title: name })
    for (const bidder of ['ann', 'bob'] as const) await post(bidder, `/sales/${saleId}/paddle`)
    const lots: Lot[] = []
    for (const state of states) {
      const steps: readonly string[] = stepsByState[state]
      const id = await create(standalone.includes(name) ? '/auctions' : `/sales/${saleId}/lots`, {
        lot: String(lots.length + 1),
        title: `${name} ${state}`,
        tags: ['clocks'],
        format,
        formatTerms,
        openingBid: 10_000,
        durationMs: dayMs,
        ...(steps[0] === 'schedule' && { opensAt: nowMs + dayMs }),
      })
      for (const step of steps)
        if (step === 'bid') await bid(id, variant)
        else if (step === 'withdraw') await post('ann', `/auctions/${id}/withdraw-bid`)
        else if (step !== 'schedule') await post('sam', `/auctions/${id}/${step}`)
      lots.push({ id, saleId, variant: name, state })
    }
    if (states.includes('withoutSale'))
      await server.ask(`/sales/${saleId}`, { method: 'DELETE', token: tokens.get('sam') })
    return lots
  }

  return (await Promise.all(variants.map(createSale))).flat()
}
