/**
 * Chaos test: external services hang, disappear or respond with nonsense while bidders bid.
 *
 * The notification queue, the buyers' webhooks and the identity provider fail one after another. Rounds with
 * and without the fault alternate, so that both see the same machine load. It passes only if every bid gets a
 * response and the faults hardly raise the latency.
 *
 * Source: docs/operating/failures.md.
 */
import type { Session } from '../../clients/core/index.ts'
import type { AuctionId } from '../../protocol/ids.ts'
import { Authority, issuer } from '../support/authority.ts'
import { houseHttp, openSession } from '../support/bidder.ts'
import { startLocalQueue, variablesOf } from '../support/local-queue.ts'
import { collect, removeFolder, startHouse, temporaryFolder } from '../support/processes.ts'
import { Door, passingOn, taking } from './door.ts'
import { type Drill, type DrillReport, openLimits, type Spread, spreadOf, tooSlow } from './drill.ts'
import { pause } from './load.ts'

const bidders = 40
/**
 * The interval between a bidder's bids. The load is light, so that a fault's effect on latency is visible.
 */
const everyMs = 100
const roundMs = 5_000
/** The allowed p99 during a fault: a ratio to the normal p99, plus slack for a busy machine. */
const ratioMax = 1.5
const slackMs = 10

interface Crowd {
  /** Bids for `ms`, and returns the latency of each bid in ms. */
  bid(ms: number): Promise<readonly number[]>
  close(): void
}

/** Creates bidders that each raise their maximum in their own auction, and are notified by webhook. */
async function crowd(url: string, operatorToken: string, endpoint: string): Promise<Crowd> {
  const operator = houseHttp(url, operatorToken)
  const members: { session: Session; auctionId: AuctionId; amount: number }[] = []
  for (let at = 0; at < bidders; at++) {
    const { token } = await operator.registerBuyer({ name: `Bidder ${at}`, interests: [], endpoint })
    const { id } = await operator.createAuction({ title: 'A clock', openingBid: 100, durationMs: 36_000_000 })
    const session = openSession(url, token, at % 2 === 0 ? 'json' : 'msgpack')
    await session.opened()
    members.push({ session, auctionId: id, amount: 100 })
  }
  return {
    async bid(ms) {
      const taken: number[] = []
      const untilMs = performance.now() + ms
      await Promise.all(
        members.map(async (member, at) => {
          await pause((at * everyMs) / bidders)
          while (performance.now() < untilMs) {
            member.amount += 100
            const sentMs = performance.now()
            const answer = await member.session.placeBid(member)
            if (answer.type !== 'bid_accepted') throw new Error(`a bid was refused: ${answer.code}`)
            taken.push(Math.round(performance.now() - sentMs))
            await pause(Math.max(0, sentMs + everyMs - performance.now()))
          }
        }),
      )
      return taken
    },
    close() {
      for (const { session } of members) session.close()
    },
  }
}

/** Keeps sending new users' tokens, which the server cannot verify without the identity provider. */
function signIn(url: string, authority: Authority): () => void {
  let asked = 0
  const timer = setInterval(() => {
    const token = authority.token({ sub: `newcomer-${asked++}` })
    fetch(`${url}/house`, { headers: { authorization: `Bearer ${token}` } }).catch(() => undefined)
  }, 50)
  return () => clearInterval(timer)
}

export const outside: Drill = {
  name: 'outside',
  description: 'queue, webhooks and token authority are silent, gone or wrong while bidders bid',
  async run({ note, runs = 1, seed, signal }) {
    const dataDir = temporaryFolder()
    const local = await startLocalQueue()
    const queue = await Door.open(passingOn(local.endpoint))
    const webhooks = await Door.open(taking)
    const authority = await Authority.open()
    const house = await startHouse({
      dataDir,
      env: {
        ...openLimits,
        ...variablesOf(local),
        AWS_ENDPOINT_URL_SQS: queue.url,
        MARTILLO_JWKS_URL: authority.url,
        MARTILLO_TOKEN_ISSUER: issuer,
        MARTILLO_LOG_LEVEL: 'error',
      },
    })
    const { stderr } = collect(house.process)
    const missed: string[] = []
    const well: number[] = []
    const beside = new Map<string, number[]>()
    const faults: Record<string, () => () => void> = {}
    for (const [name, door] of Object.entries({ queue, webhooks }))
      for (const mode of ['silent', 'gone', 'wrong'] as const)
        faults[`${name} ${mode}`] = () => {
          door.mode = mode
          return () => {
            door.mode = 'well'
          }
        }
    faults['authority silent'] = () => {
      // The provider signs with a new key, but stops responding to requests for its keys.
      authority.rotate(`k${performance.now()}`)
      authority.instead = 'silence'
      const stop = signIn(house.url, authority)
      return () => {
        stop()
        authority.instead = undefined
      }
    }
    const people = await crowd(house.url, house.operatorToken(), webhooks.url)
    try {
      await people.bid(roundMs)
      for (let run = 0; run < runs; run++)
        for (const [name, make] of Object.entries(faults)) {
          if (signal.aborted) throw new Error('stopped')
          note(name)
          well.push(...(await people.bid(roundMs)))
          const heal = make()
          beside.set(name, [...(beside.get(name) ?? []), ...(await people.bid(roundMs))])
          heal()
        }
    } catch (error) {
      missed.push((error as Error).message)
    } finally {
      people.close()
      await house.stop()
      for (const one of [queue, webhooks, authority]) one.close()
      await local.stop()
      removeFolder(dataDir)
    }
    return reportOf({ seed, missed, well, beside, stderr: stderr() })
  },
}

interface Measured {
  readonly seed: number
  readonly missed: string[]
  readonly well: readonly number[]
  readonly beside: ReadonlyMap<string, readonly number[]>
  readonly stderr: string
}

function reportOf({ beside, missed, seed, stderr, well }: Measured): DrillReport {
  const without = spreadOf(well)
  const gapsMs: Record<string, Spread> = { 'without a fault': without }
  const counts: Record<string, number> = { bids: well.length }
  for (const [name, taken] of beside) {
    const spread = spreadOf(taken)
    gapsMs[name] = spread
    counts['bids'] = (counts['bids'] ?? 0) + taken.length
    // As a percentage, because counts are integers.
    counts[`${name}, p99 in % of that without`] = Math.round((100 * spread.p99) / without.p99)
    if (spread.p99 > ratioMax * without.p99 + slackMs)
      missed.push(`${tooSlow}${name}: p99 of bids ${spread.p99} ms, without it ${without.p99} ms`)
  }
  return {
    drill: 'outside',
    passed: missed.length === 0,
    seed,
    counts,
    gapsMs,
    missed,
    findings: [],
    ...(missed.length === 0 ? {} : { logs: [stderr.slice(-2_000)] }),
  }
}
