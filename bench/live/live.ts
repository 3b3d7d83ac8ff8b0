/** Benchmark: the time from the request for a change until the last open page shows it, while the room bids. Needs a build. */
import { randomInt } from 'node:crypto'
import { setTimeout as sleep } from 'node:timers/promises'
import { sumBy } from 'es-toolkit'
import { removeFolder, startHouse, temporaryFolder } from '../../tests/support/processes.ts'
import { type BenchOptions, median, spreadOf } from '../report.ts'
import { type Change, changes } from './changes.ts'
import { type FullRoom, fillRoom, reservedLots } from './full-room.ts'

const targetMs = 2_000
const everyGuestTargetMs = 5_000
const timeoutMs = 30_000
/** Each guest bids this often, as in a last minute. */
const bidEveryMs = 30_000
const idleMs = 5_000
const pauseMs = 2_000

/** Returns a function that stops the bidding, and gives the times of the accepted bids. */
function startBidding({ guests, saleId }: FullRoom, lotCount: number): () => number[] {
  const amounts = new Map<number, number>()
  const replyMs: number[] = []

  const timer = setInterval(async () => {
    const lot = randomInt(reservedLots, lotCount) + 1
    const amount = Math.round(1.2 * (amounts.get(lot) ?? 5_000))
    amounts.set(lot, amount)

    const sentMs = performance.now()
    const isAccepted = await guests[randomInt(guests.length)]?.page.bid(`${saleId}:${lot}`, amount)
    if (isAccepted) replyMs.push(performance.now() - sentMs)
  }, bidEveryMs / guests.length).unref()

  return () => {
    clearInterval(timer)
    return replyMs
  }
}

async function timeChange({ pages }: FullRoom, { act, shown }: Change) {
  const arrivals = Object.entries(shown).flatMap(([path, shows]) =>
    pages.filter((page) => page.findBody(path) !== undefined).map((page) => page.waitFor(path, shows)),
  )

  const sentMs = performance.now()
  await Promise.all([
    act(),
    Promise.race([Promise.all(arrivals), sleep(timeoutMs, undefined, { ref: false })]),
  ])
  return { reads: arrivals.length, ms: Math.round(performance.now() - sentMs) }
}

async function timeChanges(room: FullRoom, rounds: number) {
  const samples = []
  for (const [name, describe] of Object.entries(changes)) {
    const times: number[] = []
    let facts = { reads: 0, targetMs }
    for (let round = 1; round <= rounds; round++) {
      await sleep(pauseMs + randomInt(pauseMs))
      const change = describe(room, round)
      const { ms, reads } = await timeChange(room, change)
      times.push(ms)
      facts = { reads, targetMs: change.isForEveryGuest ? everyGuestTargetMs : targetMs }
    }
    samples.push({ change: name, ...facts, medianMs: median(times), maxMs: Math.max(...times) })
  }
  return samples
}

async function readCounter({ http }: FullRoom, name: string): Promise<number> {
  const { text } = await http.exchange('GET', '/metrics')
  const lines = text.split('\n').filter((line) => line.startsWith(`martillo_server_live_read_${name}_total`))
  return sumBy(lines, (line) => Number(line.split(' ').at(-1)))
}

async function measure(room: FullRoom, lotCount: number, rounds: number) {
  await sleep(idleMs)
  const before = await readCounter(room, 'runs')
  await sleep(idleMs)
  const idleRunsPerSecond = ((await readCounter(room, 'runs')) - before) / (idleMs / 1_000)

  const stopBidding = startBidding(room, lotCount)
  const samples = await timeChanges(room, rounds)
  const replyMs = stopBidding()

  const auditMisses = await readCounter(room, 'misses')
  const missed = samples.filter((one) => one.maxMs > one.targetMs).map(({ change }) => change)
  return {
    passed: missed.length === 0 && auditMisses === 0,
    missed,
    idleRunsPerSecond,
    auditMisses,
    behindMarks: sumBy(room.pages, ({ behindCount }) => behindCount),
    bids: { accepted: replyMs.length, ...spreadOf(replyMs) },
    samples,
  }
}

export async function live({ guests = 1_000, lots = 300, rounds = 3 }: BenchOptions) {
  if (guests < 20 || guests > 1_900 || lots <= reservedLots || rounds > 10)
    throw new Error(`live needs 20 to 1,900 guests, more than ${reservedLots} lots, and at most 10 rounds`)

  const { dataDir, operatorToken, stop, url } = await startHouse({ dataDir: temporaryFolder() })
  try {
    const room = await fillRoom(url, operatorToken(), guests, lots)
    const figures = await measure(room, lots, rounds).finally(() => {
      for (const page of room.pages) page.close()
    })
    return { guests, lots, rounds, ...figures }
  } finally {
    await stop('SIGKILL')
    removeFolder(dataDir)
  }
}
