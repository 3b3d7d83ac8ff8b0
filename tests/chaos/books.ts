/**
 * Chaos test: traders trade while connections are cut and a server, the leader, and then everything is
 * killed.
 *
 * After each event, a client that follows the best price levels and one that follows every order must agree.
 * All checksums must match, and no book or account event may be missing or duplicated. Each acknowledged
 * order, fill and cancellation must appear once in its trader's account, and each trade once in both
 * accounts.
 *
 * Source: docs/internals/spec.md ORDER1, ORDER2, TRADER1 to TRADER4.
 */
import { apiOf } from '../../clients/core/api/index.ts'
import { ClientError, ProblemError } from '../../clients/core/index.ts'
import { bookDepths } from '../../protocol/exchange/exchange.ts'
import { until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'
import { type Drill, play, type Scene } from './drill.ts'
import { killLeader, restartAll } from './faults.ts'
import { type Bidder, pause } from './load.ts'
import { AccountWatcher, LevelWatcher, OrderWatcher, type Watcher } from './watchers.ts'

const marketId = 'drill'
const bookId = 'drill:gold'
const cutsPerRun = 40
const runsDefault = 5

async function openMarket({ load }: Scene): Promise<void> {
  const api = apiOf(load.operator)
  await api.createMarket({ body: { id: marketId, feesTo: 'house' } })
  await api.createBook({ body: { id: bookId, base: 'GOLD', quote: 'USD', takerPpm: 500 } })
  for (const { id: subject } of load.bidders) {
    await api.configureAccount({ body: { marketId, subject } })
    for (const asset of ['GOLD', 'USD'])
      await api.moveFunds({
        body: {
          id: `${subject}-${asset}`,
          marketId,
          subject,
          asset,
          amount: 1e12,
          direction: 'deposit',
        },
      })
  }
  await api.changePhase({ id: bookId, body: { phase: 'continuous' } })
}

/** Retries with the same order numbers while no server is reachable, because all of them may be down. */
async function insist<Answer>(ask: () => Promise<Answer>, patience = 20): Promise<Answer> {
  try {
    return await ask()
  } catch (error) {
    if (!(error instanceof ClientError && error.code === 'unreachable') || patience === 0) throw error
    return await insist(ask, patience - 1)
  }
}

/** The responses that a trader received. */
interface Answered {
  /** Acknowledged orders by number, with quantity and remainder. Undefined if the response was to a retry. */
  readonly placed: ReadonlyMap<number, { readonly quantity: number; readonly left: number } | undefined>
  /** The numbers of the orders whose cancellation was acknowledged. */
  readonly cancelled: ReadonlySet<number>
}

/** Sends orders one after the other, through whatever server answers. */
async function trade({ random }: Scene, { http }: Bidder, isOver: () => boolean): Promise<Answered> {
  const placed = new Map<number, { quantity: number; left: number } | undefined>()
  const cancelled = new Set<number>()
  for (let number = 1; !isOver(); number++) {
    const side = random.chance(0.5) ? 'buy' : 'sell'
    const price = 1_000 + random.below(60) - (side === 'buy' ? 40 : 20)
    const order = { bookId, number, side, price, quantity: 1 + random.below(9) }
    const answer = await insist(() => http.order('/orders', order))
    const isFirst = 'left' in answer && answer.repeated !== true
    placed.set(number, isFirst ? { quantity: order.quantity, left: answer.left } : undefined)
    if (random.chance(0.5)) {
      const other = { bookId, number: 1 + random.below(number) }
      try {
        await insist(() => http.order('/orders/cancel', other))
        cancelled.add(other.number)
      } catch (error) {
        // The order was already filled or cancelled.
        if (!(error instanceof ProblemError) || error.problem.code !== 'order_not_found') throw error
      }
    }
    await pause(random.below(20))
  }
  return { placed, cancelled }
}

interface Watchers {
  readonly levels: readonly LevelWatcher[]
  readonly orders: OrderWatcher
  readonly accounts: readonly AccountWatcher[]
}

/** Starts the watchers, each on a different server. */
async function watch({ cluster, load }: Scene): Promise<Watchers> {
  const turned = (at: number): readonly string[] => {
    const { serverUrls: urls } = cluster
    return urls.map((_, offset) => urls[(at + offset) % urls.length] as string)
  }
  const { token } = load.bidders[0] as Bidder
  const levels = bookDepths.map((depth, at) => new LevelWatcher(turned(at), token, bookId, depth))
  const accounts = load.bidders.map((bidder, at) => new AccountWatcher(turned(at), bidder.token))
  const orders = new OrderWatcher(turned(1), token)
  await orders.begin(load.operator, bookId)
  return { levels, orders, accounts }
}

/** Connections are cut at random, a server is killed, the leader, and then everything at once. */
async function cutAndKill(scene: Scene, watchers: readonly Watcher[]): Promise<void> {
  const { cluster, random } = scene
  for (let cut = 0; cut < cutsPerRun && !scene.signal.aborted; cut++) {
    watchers[random.below(watchers.length)]?.cut()
    scene.count('connectionsCut')
    await pause(random.below(100))
  }
  const server = cluster.servers[random.below(cluster.servers.length)] as Station
  await server.kill()
  scene.count('serversKilled')
  await pause(500)
  await server.start()
  await until('the server is ready', () => cluster.isReady(server))
  await killLeader(scene, 0)
  await restartAll(scene, 0)
}

/** Waits until all watchers have caught up with the server, then compares their state. */
async function compare(
  { count, load, missed }: Scene,
  { accounts, levels, orders }: Watchers,
  answered: readonly Answered[],
): Promise<void> {
  const { asks, bids, seq } = await load.operator.book(bookId, Math.max(...bookDepths))
  for (const [at, watcher] of levels.entries()) {
    const best = JSON.stringify([bids.slice(0, bookDepths[at]), asks.slice(0, bookDepths[at])])
    await until(`the best ${bookDepths[at]} levels are those of the house`, () => watcher.levels === best)
    if (watcher.wrong > 0) missed.push(`${watcher.wrong} wrong checksums to depth ${bookDepths[at]}`)
  }
  await until('every order is there', () => orders.book.isReady && orders.book.seq === seq)
  if (orders.missed > 0) missed.push(`${orders.missed} events of the book were not the next`)
  let compared = 0
  for (const { said } of levels)
    for (const [at, checksum] of said) {
      const own = orders.found.get(at)
      if (own !== undefined) compared++
      if (own !== undefined && own !== checksum) missed.push(`two books after event ${at}`)
    }
  count('checksumsCompared', compared)
  count('bookEvents', seq)
  for (const [at, account] of accounts.entries()) {
    const bidder = load.bidders[at] as Bidder
    const last = (await bidder.http.account(marketId, { limit: 1 })).seq
    await until('the account is complete', () => account.seq >= last)
    if (account.missed > 0) missed.push(`${account.missed} events of account ${at} were not the next`)
    const { cancelled, placed } = answered[at] as Answered
    const notOnce = [...placed.keys()].filter((number) => account.numbers.get(number) !== 1)
    if (notOnce.length > 0) missed.push(`orders of account ${at} that are not there once: ${notOnce}`)
    const lost = [...placed].flatMap(([number, order]) => {
      if (order === undefined || (account.filled.get(number) ?? 0) >= order.quantity - order.left) return []
      // An order that self-trade prevention ended also leaves nothing resting.
      return order.left === 0 && account.ended.get(number) === 1 ? [] : [number]
    })
    if (lost.length > 0) missed.push(`orders of account ${at} whose answered trades are lost: ${lost}`)
    const notOver = [...cancelled].filter((number) => account.ended.get(number) !== 1)
    if (notOver.length > 0) missed.push(`orders of account ${at} that did not end once: ${notOver}`)
    count('ordersAnswered', placed.size)
    count('cancellationsAnswered', cancelled.size)
  }
  const fills = accounts.flatMap((account) => account.fills)
  const different = differenceOf(orders.trades, fills)
  if (different.length > 0) missed.push(`trades that are not once in both accounts: ${different.slice(0, 5)}`)
  count('trades', orders.trades.length / 2)
}

/** Returns the items that occur more often in one list than in the other. */
function differenceOf(some: readonly string[], others: readonly string[]): readonly string[] {
  const counts = new Map<string, number>()
  for (const one of some) counts.set(one, (counts.get(one) ?? 0) + 1)
  for (const one of others) counts.set(one, (counts.get(one) ?? 0) - 1)
  return [...counts].flatMap(([one, count]) => (count === 0 ? [] : [one]))
}

/** Trades, injects faults and compares the watchers' state, `runs` times. */
export async function tradeAndBreak(scene: Scene, runs: number): Promise<void> {
  await openMarket(scene)
  const watchers = await watch(scene)
  const all = [...watchers.levels, watchers.orders, ...watchers.accounts]
  let isOver = false
  const trading = Promise.all(scene.load.bidders.map((bidder) => trade(scene, bidder, () => isOver)))
  try {
    for (let run = 0; run < runs && !scene.signal.aborted; run++) {
      await Promise.race([cutAndKill(scene, all), trading])
      scene.note(`run ${run + 1} of ${runs}`)
    }
    isOver = true
    await compare(scene, watchers, await trading)
    await scene.load.closeAll()
  } finally {
    isOver = true
    for (const { session } of all) session.close()
  }
}

export const books: Drill = {
  name: 'books',
  description:
    'traders, and watchers whose connections are cut, while a server, the leader and all are killed (three kills a run)',
  async run(options) {
    const auctions = { count: 4, fromMs: 3_600_000, toMs: 3_600_001 }
    const stage = { name: 'books', bidders: 4, auctions }
    return await play(stage, options, (scene) => tradeAndBreak(scene, options.runs ?? runsDefault))
  },
}
