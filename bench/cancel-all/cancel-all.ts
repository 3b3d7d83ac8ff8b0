/**
 * Benchmark: how long a quoting program's cancel-all takes on a slow line, through each client. Needs a build, and Python.
 *
 * The program renews a two-sided quote in ten books, four times a second. It cancels everything directly after a renewal,
 * which is the worst moment. Each release's clients talk to that release's server. The run passes if every cancel-all of
 * the current build takes at most four round trips, and leaves no order behind.
 */
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { range } from 'es-toolkit'
import { apiOf } from '../../clients/core/api/index.ts'
import type { SingleRequest } from '../../protocol/exchange/exchange.ts'
import { houseHttp } from '../../tests/support/bidder.ts'
import { type House, removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { lastRelease } from '../../tests/support/releases.ts'
import { openSlowLine } from '../../tests/support/slow-line.ts'
import { type Build, describeCurrentBuild, prepareRelease } from '../baseline.ts'
import { tokenOf } from '../load/token.ts'
import type { BenchOptions } from '../report.ts'
import { type Quoter, quoters } from './quoters.ts'

const roundTripMs = 60
const roundTripsMax = 4
const bookCount = 10
const renewalMs = 250
const shortSeconds = 6
/** A cancel-all that takes longer is reported with this time. */
const patienceMs = 120_000
const trader = 'maker'

interface Sample {
  readonly release: string
  readonly client: string
  readonly afterSeconds: number
  readonly cancelAllMs: number
  /** The orders that rest a second after the confirmation. */
  readonly ordersLeft: number
}

export async function cancelAll({ baseline = lastRelease().version, seconds = 60 }: BenchOptions) {
  const current = await measureBuild(describeCurrentBuild(), seconds)
  const earlier = baseline === 'none' ? [] : await measureBuild(prepareRelease(baseline), seconds)
  const passed = current.every(
    ({ cancelAllMs, ordersLeft }) => cancelAllMs <= roundTripsMax * roundTripMs && ordersLeft === 0,
  )
  return { roundTripMs, passed, samples: [...current, ...earlier] }
}

/** The clients quote at the same time, each in a market of its own. */
async function measureBuild(build: Build, seconds: number): Promise<Sample[]> {
  const folder = temporaryFolder()
  const house = await startHouse({ dataDir: join(folder, 'data'), main: build.main })
  const line = await openSlowLine(house.url, roundTripMs)
  const opened: Quoter[] = []

  try {
    const runs: (() => Promise<Sample[]>)[] = []
    for (const [at, [client, open]] of Object.entries(quoters).entries()) {
      const marketId = `market${at}`
      const { bookIds, token } = await openMarket(house, marketId)
      const quoter = await open({ build, url: line.url, token, marketId, folder: join(folder, marketId) })
      opened.push(quoter)

      runs.push(async () => {
        // No two clients cancel at the same moment.
        await setTimeout((at * 5 * renewalMs) / 4)
        const samples: Sample[] = []
        const quotes = new Quotes(quoter, bookIds)
        for (const afterSeconds of [shortSeconds, seconds]) {
          const cancelAllMs = await quotes.renewAndCancel(afterSeconds)
          await setTimeout(1_000)
          const { orders } = await houseHttp(house.url, token).account(marketId, { limit: 1_000 })
          samples.push({
            release: build.version,
            client,
            afterSeconds,
            cancelAllMs,
            ordersLeft: orders.length,
          })
        }
        return samples
      })
    }
    return (await Promise.all(runs.map((run) => run()))).flat()
  } finally {
    for (const quoter of opened) quoter.close()
    line.close()
    await house.stop('SIGKILL')
    removeFolder(folder)
  }
}

/** Each market has its own trader, so that the clients share no rate limit. */
async function openMarket(house: House, marketId: string): Promise<{ bookIds: string[]; token: string }> {
  const operator = houseHttp(house.url, house.operatorToken())
  const subject = `${trader}-${marketId}`
  await apiOf(operator).createMarket({ body: { id: marketId, feesTo: 'house' } })

  const bookIds = range(bookCount).map((at) => `${marketId}:metal${at}`)
  for (const id of bookIds) {
    await apiOf(operator).createBook({ body: { id, base: 'GOLD', quote: 'USD' } })
    await apiOf(operator).changePhase({ id, body: { phase: 'continuous' } })
  }

  await apiOf(operator).configureAccount({ body: { marketId, subject } })
  for (const asset of ['GOLD', 'USD'])
    await apiOf(operator).moveFunds({
      body: {
        id: `${subject}-${asset}`,
        marketId,
        subject,
        asset,
        amount: 1e9,
        direction: 'deposit',
      },
    })
  return { bookIds, token: await tokenOf(house.url, house.operatorToken(), subject) }
}

class Quotes {
  readonly #quoter: Quoter
  readonly #bookIds: readonly string[]
  #number = 0

  constructor(quoter: Quoter, bookIds: readonly string[]) {
    this.#quoter = quoter
    this.#bookIds = bookIds
  }

  /** Quotes for this long, cancels everything, and returns the milliseconds that the cancellation took. */
  async renewAndCancel(seconds: number): Promise<number> {
    const beganMs = performance.now()
    const standing = new Map<string, readonly SingleRequest[]>()
    for (const round of range((1_000 * seconds) / renewalMs + 1)) {
      await setTimeout(Math.max(0, beganMs + round * renewalMs - performance.now()))
      for (const bookId of this.#bookIds) {
        const cancels = (standing.get(bookId) ?? []).map(
          ({ number }) => ({ type: 'cancel_order', number }) as const,
        )
        const orders = [this.#quote('buy', 1_000), this.#quote('sell', 1_010)]
        standing.set(bookId, orders)
        this.#quoter.renew(bookId, [...cancels, ...orders])
      }
    }

    const calledMs = performance.now()
    await Promise.race([
      this.#quoter.cancelAll(this.#number),
      setTimeout(patienceMs, undefined, { ref: false }),
    ])
    return Math.round(performance.now() - calledMs)
  }

  #quote(side: 'buy' | 'sell', price: number): SingleRequest {
    this.#number += 1
    return { type: 'place_order', number: this.#number, side, quantity: 1, price }
  }
}
