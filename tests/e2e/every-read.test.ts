/**
 * No request ends a process: every read, resume and export, for every format, lot state and role, on real storage.
 *
 * The operations come from the protocol's registries, so a new route is covered. MARTILLO_TEST_SEED picks other arguments.
 */

import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { type Clock, systemClock } from '../../lib/runtime/clock.ts'
import { Random } from '../../lib/runtime/random.ts'
import { operationGroups, operations } from '../../protocol/operations/index.ts'
import type { Operation } from '../../protocol/operations/operation.ts'
import { MailLinks } from '../../server/office/mail/mail-links.ts'
import { openMarket } from '../../server/testing/market.ts'
import { eventually, TestHouse } from '../../server/testing/test-server.ts'
import { type Cluster, openSingleNode, type SingleNode } from '../../state-cluster/index.ts'
import { NodeBench } from '../../state-cluster/node/testing/nodes.ts'
import { lotCommandBody, pick } from './every-read/arguments.ts'
import {
  type Caller,
  createLots,
  dayMs,
  issueTokens,
  type Lot,
  type LotState,
  lotStates,
  roleOf,
  type Server,
} from './every-read/lots.ts'
import { type Parts, Reader, type Route, readRoutes } from './every-read/reader.ts'

// Each test sends thousands of requests and renders many PDFs, which takes minutes on a busy machine.
vi.setConfig({ testTimeout: 900_000 })

const seed = Number(process.env['MARTILLO_TEST_SEED'] ?? 1)
/** These need a service that this server does not have. They are requested like the others, and always refused. */
const needService = [...Object.keys(operationGroups['after-sale']), 'readPicture', 'searchLogs']
const unlimited = Object.fromEntries(
  ['requests', 'frames', 'bids'].flatMap((what) => [
    [`${what}PerSecond`, 100_000],
    [`${what}Burst`, 100_000],
  ]),
)

const webhookSecretOf = (signer: string) => `whsec_${btoa(signer.padEnd(32))}`
const mailLinks = new MailLinks(
  { publicUrl: 'http://auction.example', host: '', stripeKey: undefined },
  () => '',
  webhookSecretOf,
)
const unsubscribeKey = mailLinks
  .buildFor('ann' as never)
  .unsubscribeUrl.split('/')
  .at(-1) as string

const bench = new NodeBench()
const faults: string[] = []
const onFatal = (error: Error) => faults.push(`the process would have ended: ${error.message}`)
const lots: Lot[] = []
let bookId: string
let consignorId: string
let invoiceId: string
let noteId: string
let staffId: string
let running: Server | undefined

async function stop(): Promise<void> {
  await running?.close()
  await running?.cluster.close()
  running = undefined
}

async function serve(cluster: Cluster, clock = systemClock): Promise<Server> {
  running = await TestHouse.openOn(cluster, {
    clock,
    webhookSecretOf,
    settings: { ...unlimited, serverId: 'test' },
  })
  return running
}

/** Restarts the server and its state node in one process, with a clock that is some days behind. */
async function restart(daysAgo = 0): Promise<Server> {
  await stop()
  const clock: Clock = { ...systemClock, nowMs: () => Date.now() - daysAgo * dayMs }
  return serve(await openSingleNode({ dataDir: bench.dataDirOf(1), groupCount: 2, clock, onFatal }), clock)
}

async function addLots(states: readonly LotState[], daysAgo = 0): Promise<Server> {
  const server = await restart(daysAgo)
  lots.push(...(await createLots(server, states, Date.now() - daysAgo * dayMs)))
  return server
}

const idOf = (state: LotState, variant = 'english') =>
  lots.find((lot) => lot.state === state && lot.variant === variant)?.id as string

/** Issues an invoice with a payment and a credit note. */
async function issueInvoice(server: Server): Promise<void> {
  const post = async (path: string, body: object) =>
    (await server.ask(path, { token: server.operatorToken, body })).body
  const { invoices } = await post(`/auctions/${idOf('sold')}/invoices`, {})
  invoiceId = (invoices as [{ id: string }])[0].id
  await post(`/invoices/${invoiceId}/payments`, { amount: 1, method: 'cash' })
  const { creditNote } = await post(`/invoices/${invoiceId}/credit-notes`, { amount: 1, reason: 'Scratched' })
  noteId = (creditNote as { id: string }).id
}

/** Gives a consignor a settled statement for a sold auction outside a sale, and returns the consignor's id. */
async function settleStatement(server: Server): Promise<string> {
  const token = server.operatorToken
  const consignor = await server.ask('/consignors', {
    token,
    body: { name: 'Cleo', commission: { bands: [] } },
  })
  const lot = idOf('sold', 'multi_unit')
  await server.ask(`/auctions/${lot}`, { method: 'PATCH', token, body: { private: { consignor: 'Cleo' } } })
  const settled = await server.ask(`/sales/${lot}/settlement`, { method: 'POST', token })
  expect(settled.body).toMatchObject({ statements: [{ settledAt: expect.any(Number) }] })
  return String(consignor.body['id'])
}

beforeAll(async () => {
  const first = await addLots(['removed'], 30)
  const retention = { archiveAfterMs: dayMs, historyForMs: 5 * dayMs }
  expect((await first.ask('/house', { token: first.operatorToken, body: retention })).status).toBe(200)
  // History is removed up to daily marks, and each group sets its mark with its first entry of that day.
  await addLots([], 28)
  await addLots(['archived', 'archivedUnopened'], 2)
  await addLots(['withoutSale'])
  const server = await addLots(lotStates.filter((state) => lots.every((lot) => lot.state !== state)))
  consignorId = await settleStatement(server)
  await issueInvoice(server)
  const invited = await server.ask('/staff', { token: server.operatorToken, body: { name: 'Kit' } })
  staffId = String(invited.body['id'])
  bookId = await openMarket(server)
  const tokens = await issueTokens(server)
  for (const [caller, side, quantity] of [
    ['ann', 'sell', 5],
    ['bob', 'buy', 2],
  ] as const) {
    const body = { bookId, number: 1, side, quantity, price: 100 }
    expect((await server.ask('/orders', { token: tokens.get(caller), body })).status).toBeLessThan(300)
  }
  await server.ask('/buyers', { token: tokens.get('ann'), body: { name: 'Ann' } })
})

afterAll(async () => {
  await stop()
  await bench.close()
})

/** Runs `work` with one reader for each caller, and then checks that nothing failed in the background. */
async function withReaders(
  server: Server,
  run: number,
  work: (readers: Map<Caller, Reader>) => Promise<void>,
) {
  const tokens = [...(await issueTokens(server))]
  const readers = new Map(
    tokens.map(([caller, token], at) => [
      caller,
      new Reader({ server, token, faults, random: new Random(seed, run, at) }),
    ]),
  )
  try {
    await work(readers)
  } finally {
    for (const reader of readers.values()) reader.close()
  }
  expect(faults).toEqual([])
  expect(server.logLines.filter((line) => line.includes('handler_failed'))).toEqual([])
  expect(server.server.isReady()).toBe(true)
}

interface Target {
  readonly parts: Parts
  /** The last seq of a lot. */
  readonly last: number
}

const isAllowed = ({ operation: { allow } }: Route, caller: Caller) =>
  allow === undefined || (allow as readonly string[]).includes(roleOf(caller))

/** Lots, sales, the book and a bidder: one list for each kind of id. The first of each has the most to read. */
async function listTargets(server: Server, reader: Reader): Promise<Target[][]> {
  const { groups } = (await reader.send('GET', '/ledger')).body as { groups: { size: number }[] }
  const size = String(Math.min(...groups.map((group) => group.size)))
  const target = async (id: string): Promise<Target> => ({
    parts: {
      key: unsubscribeKey,
      token: decodeURIComponent(mailLinks.buildPayPath(invoiceId).slice('/pay/'.length)),
      consignorId,
      noteId,
      id,
      size,
      group: String(server.cluster.groupOf(id as never)),
      rest: '0/000.p/1',
      market: bookId.split(':')[0] as string,
      subject: 'ann',
      name: `${'0'.repeat(64)}.png`,
    },
    last: Number((await reader.send('GET', `/auctions/${id}`)).body['seq'] ?? 1),
  })
  const { body } = await reader.send('GET', `/auctions/${idOf('sold')}/purchases`)
  const [{ id: purchaseId }] = body['purchases'] as [{ id: string }]
  const sorted = [...lots.filter(({ id }) => id === idOf('sold')), ...lots]
  const kinds = [
    sorted.map(({ id }) => id),
    sorted.map(({ saleId }) => saleId),
    [bookId],
    ['ann'],
    [purchaseId],
    [invoiceId],
    [staffId],
  ]
  const targets: Target[][] = []
  for (const ids of kinds) targets.push(await Promise.all([...new Set(ids)].map(target)))
  return targets
}

/** The registry does not say what `:id` names. A route takes a kind of id if its response differs from that for an unknown id. */
async function findTargets(
  route: Route,
  kinds: readonly Target[][],
  readers: Map<Caller, Reader>,
): Promise<Target[]> {
  const reader = readers.get(isAllowed(route, 'operator') ? 'operator' : 'ann') as Reader
  const found: Target[] = []
  for (const targets of route.path.includes('/:id') ? kinds : []) {
    const { parts } = targets[0] as Target
    const query = route.operation.query === 'audit' ? new URLSearchParams({ size: '1000000' }) : undefined
    const known = await reader.get(route, parts, query)
    const unknown = await reader.get(route, { ...parts, id: 'unknown' }, query)
    if (known.text.replaceAll(`"${parts['id']}"`, '"unknown"') !== unknown.text) found.push(...targets)
  }
  return found
}

/**
 * With a `stride` of 3, the operator and one bidder each read every third lot. The other callers
 * share the lots among them. PDFs are slow, so everybody but the operator prints fewer still.
 */
async function readEverything(server: Server, readers: Map<Caller, Reader>, stride = 1): Promise<void> {
  const share = <T>(all: readonly T[], turn: number, step = stride): readonly T[] =>
    all.length < step ? all : all.filter((_, at) => at % step === turn % step)
  const kinds = await listTargets(server, readers.get('operator') as Reader)
  for (const route of readRoutes) {
    const targets = await findTargets(route, kinds, readers)
    const { parts } = [...targets, ...kinds.flat()][0] as Target
    // Random arguments may miss the few targets that have something to show, such as a letter to print.
    const operator = readers.get('operator') as Reader
    for (const target of targets)
      if (!operator.succeeded.has(route.name)) await operator.get(route, target.parts)

    await Promise.all(
      [...readers].map(async ([caller, reader], turn) => {
        await reader.get(route, parts)
        if (!isAllowed(route, caller)) return
        const isPdf = route.operation.mediaTypes?.includes('application/pdf') === true
        const step = stride * (caller === 'operator' ? 1 : isPdf ? 8 : caller === 'ann' ? 1 : 4)
        for (const target of share(targets, turn, step)) await reader.read(route, target.parts, target.last)
        for (let round = 0; round < (isPdf ? 1 : 4); round++) {
          if (route.operation.query !== undefined) await reader.read(route, parts, 1)
          if (route.path.includes(':')) await reader.readOdd(route, parts)
        }
      }),
    )
  }
  await Promise.all([...readers.values()].map((reader, turn) => reader.subscribe(share(lots, turn), bookId)))
  const hasSucceeded = (name: string) => [...readers.values()].some(({ succeeded }) => succeeded.has(name))
  const untested = readRoutes.filter(({ name }) => !hasSucceeded(name) && !needService.includes(name))
  expect(
    untested.map(({ path }) => path),
    'add what these routes read to the setup',
  ).toEqual([])
}

test('the lots are in the states that they are named for', async () => {
  const server = running as Server
  const token = await server.tokenFor('ann', 'bidder')
  const show = async (state: LotState) => (await server.ask(`/auctions/${idOf(state)}`, { token })).body
  expect(await show('absentee')).toMatchObject({ status: 'scheduled', seq: 0, you: { maxBid: 12_000 } })
  expect(await show('absenteeOpened')).toMatchObject({ status: 'open', you: { status: 'outbid' } })
  expect(await show('reopened')).toMatchObject({ status: 'open', you: { status: 'outbid' } })
  for (const status of ['open', 'paused', 'sold', 'passed', 'cancelled'] as const)
    expect(await show(status)).toMatchObject({ status })
  expect(await show('archived')).toMatchObject({ status: 'sold' })
  expect(await show('removed')).toMatchObject({ code: 'history_removed' })
  const inMemory = lots.filter(({ state }) => !/archived|removed/.test(state)).length
  expect(server.cluster.status().groups.reduce((sum, { auctions }) => sum + auctions, 0)).toBe(inMemory)
})

test('HTTP15 no read ends a single process', async () => {
  const server = running as Server
  await withReaders(server, 1, (readers) => readEverything(server, readers))
})

test('LINK12 after a restart as a cluster, no read ends a server, a state node or their link', async () => {
  const cluster = (running as TestHouse<SingleNode>).cluster.clusterId
  await stop()
  const members = await bench.membersOf(1)
  await bench.open(1, members, {
    cluster,
    groupCount: 2,
    onFatal,
    onRare: (event) =>
      event.type === 'link_fault' &&
      event.code !== 'silent' &&
      faults.push(`the link was closed: ${event.code}`),
  })
  const server = await serve(await bench.link(members, 'server:test'))
  await eventually(() => server.server.isReady())
  await withReaders(server, 2, (readers) => readEverything(server, readers, 3))
})

test('HTTP15 no command on a lot in any state ends a process, nor does a resume after it', async () => {
  await withReaders(running as Server, 3, async (readers) => {
    const commands = Object.values<Operation>(operations)
    const applyCommands = async (lot: Lot, at: number) => {
      const random = new Random(seed, 4, at)
      for (let sent = 0; sent < 8;) {
        const operation = pick(random, commands)
        const body = lotCommandBody(random, operation, lot.id)
        if (body === undefined) continue
        const caller = pick<Caller>(
          random,
          operation.allow?.includes('bidder') ? ['ann', 'bob'] : ['sam', 'operator'],
        )
        await readers.get(caller)?.send(operation.method, operation.path.replace(':id', lot.id), body)
        sent += 1
      }
    }
    for (let from = 0; from < lots.length; from += 16)
      await Promise.all(lots.slice(from, from + 16).map((lot, at) => applyCommands(lot, from + at)))
    await readers.get('ann')?.subscribe(lots, bookId)
  })
})
