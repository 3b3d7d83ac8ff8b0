/**
 * Bench: the CPU time of issuing a sale's invoices at two sizes, and how long bids on another auction wait meanwhile.
 *
 * Each buyer has bought two lots. One server runs all rounds, with its limit on requests raised so that the sales can be set up.
 * Needs a build, and Linux.
 */
import { spawn } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import pLimit from 'p-limit'
import { builtMain, collect, listening, removeFolder, temporaryFolder } from '../tests/support/processes.ts'
import { type BenchOptions, median } from './report.ts'
import { cpuMsOf } from './usage.ts'

/** Ten times the lots may take this many times the CPU. */
const ratioTarget = 12
const guestsPerRequest = 50

type Post = <Body = { readonly id: string }>(path: string, body: object, token?: string) => Promise<Body>

interface Issue {
  readonly lots: number
  readonly cpuMs: number
  readonly elapsedMs: number
  readonly slowestBidMs: number
}

export interface InvoiceFigures {
  readonly rounds: number
  /** Medians over the rounds. */
  readonly small: Issue
  readonly large: Issue
  readonly ratio: number
  /** The slowest bid in a second without other work. */
  readonly idleSlowestBidMs: number
  readonly missed: readonly string[]
  readonly passed: boolean
}

const terms = { title: 'A table', openingBid: 1_000, durationMs: 3_600_000 }
const count = (length: number, from = 1): number[] => Array.from({ length }, (_, at) => from + at)

async function sellAll(post: Post, lots: number): Promise<string> {
  const { id: saleId } = await post('/sales', { title: 'Furniture', charges: { taxBasisPoints: 887.5 } })
  const buyers = Math.ceil(lots / 2)
  for (let from = 1; from <= buyers; from += guestsPerRequest) {
    const people = count(guestsPerRequest, from).map((paddle) => ({ name: `${saleId} ${paddle}`, paddle }))
    await post('/people/import', { saleId, people })
  }
  await pLimit(50).map(count(lots), async (lot) => {
    const { id } = await post(`/sales/${saleId}/lots`, { ...terms, lot: String(lot) })
    await post(`/auctions/${id}/floor-bid`, { paddle: 1 + (lot % buyers), amount: terms.openingBid })
    await post(`/auctions/${id}/close`, {})
  })
  return saleId
}

/** Places a bid every 20 ms while `work` runs, and resolves with the longest wait. */
async function bidDuring(post: Post, work: () => Promise<unknown>): Promise<number> {
  const { id: auctionId } = await post('/auctions', terms)
  const { token } = await post<{ token: string }>('/tokens', { subject: 'bidder', roles: ['bidder'] })
  let isWorking = true
  let slowestMs = 0
  const bid = async (): Promise<void> => {
    for (let amount = terms.openingBid; isWorking; amount += 100) {
      const startMs = performance.now()
      await post('/bids', { auctionId, amount }, token)
      slowestMs = Math.max(slowestMs, performance.now() - startMs)
      await sleep(20)
    }
  }
  const stop = (): void => {
    isWorking = false
  }
  await Promise.all([bid(), work().finally(stop)])
  return Math.round(slowestMs)
}

async function measure(post: Post, pid: number | undefined, lots: number): Promise<Issue> {
  const saleId = await sellAll(post, lots)
  // The checkpoint of the sales would otherwise be counted.
  await sleep(2_000)
  const cpuMs = cpuMsOf([pid]) ?? Number.NaN
  const startMs = performance.now()
  const slowestBidMs = await bidDuring(post, async () => {
    const { issued } = await post<{ issued: number }>(`/sales/${saleId}/invoices`, {})
    if (issued !== Math.ceil(lots / 2)) throw new Error(`${issued} invoices were issued for ${lots} lots`)
  })
  const elapsedMs = Math.round(performance.now() - startMs)
  return { lots, cpuMs: (cpuMsOf([pid]) ?? Number.NaN) - cpuMs, elapsedMs, slowestBidMs }
}

function summarise(issues: readonly Issue[]): Issue {
  const pick = (name: keyof Issue): number => median(issues.map((issue) => issue[name]))
  return {
    lots: pick('lots'),
    cpuMs: pick('cpuMs'),
    elapsedMs: pick('elapsedMs'),
    slowestBidMs: pick('slowestBidMs'),
  }
}

export async function issueInvoices({ auctions = 5_000, rounds = 3 }: BenchOptions): Promise<InvoiceFigures> {
  const folder = temporaryFolder()
  const server = spawn(process.execPath, [builtMain(), 'start', '--port', '0', '--json', '--data', folder], {
    env: { ...process.env, MARTILLO_REQUESTS_PER_SECOND: '100000', MARTILLO_REQUESTS_BURST: '100000' },
    stdio: ['ignore', 'pipe', 'pipe'],
  })
  const { exit } = collect(server)
  try {
    const { url } = await listening(
      server,
      exit.then((how) => JSON.stringify(how)),
    )
    const operator = readFileSync(join(folder, 'operator.token'), 'utf8').trim()
    const post: Post = async (path, body, token = operator) => {
      const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
      const response = await fetch(url + path, { method: 'POST', headers, body: JSON.stringify(body) })
      if (!response.ok) throw new Error(`${path}: ${await response.text()}`)
      return (await response.json()) as never
    }
    const smaller: Issue[] = []
    const larger: Issue[] = []
    for (let round = 0; round < rounds; round++) {
      smaller.push(await measure(post, server.pid, Math.ceil(auctions / 10)))
      larger.push(await measure(post, server.pid, auctions))
    }
    const idleSlowestBidMs = await bidDuring(post, () => sleep(1_000))
    const small = summarise(smaller)
    const large = summarise(larger)
    const ratio = Math.round((10 * large.cpuMs) / small.cpuMs) / 10
    const missed = ratio <= ratioTarget ? [] : [`ratio: ${ratio}, at most ${ratioTarget}`]
    return { rounds, small, large, ratio, idleSlowestBidMs, missed, passed: missed.length === 0 }
  } finally {
    server.kill('SIGKILL')
    await exit
    removeFolder(folder)
  }
}
