/** Takes every read and every write from the table of operations, so that a new operation is checked without being listed. */
import { AsyncLocalStorage } from 'node:async_hooks'
import { once } from 'node:events'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { WebSocket } from 'ws'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { keys } from '../../../state-cluster/engine.ts'
import type { Cluster } from '../../../state-cluster/index.ts'
import { Dependencies } from '../dependencies.ts'
import { AccessServer, type Caller } from '../dispatch/testing/access-server.ts'
import { type Row, rows } from '../dispatch/testing/requests.ts'
import { Scene } from '../dispatch/testing/scene.ts'
import type { LiveRead } from './live-read.ts'
import { ReadAudit } from './read-audit.ts'
import { ReadRegistry } from './read-registry.ts'

const server = new AccessServer()
const scene = new Scene(server)
const sockets: WebSocket[] = []
const pushed: string[] = []
let registry: ReadRegistry
let reads: LiveRead[]
/** A draft whose lots close by its schedule, so that nothing in their previews follows the clock. */
let datedDraftId: string

/** These handlers use a cache or a background job's records, and name the keys themselves. */
const withOwnKeys = new Set([
  'listLotPrices',
  'listLotTexts',
  'listUnfinishedWork',
  'searchLots',
  'searchOffice',
  'showCustomerAccount',
  'showFirstScreen',
  'showSaleFigures',
])

async function readAll(caller: Caller, paths: readonly string[]): Promise<void> {
  const headers = { authorization: `Bearer ${await server.readToken(caller)}` }
  const socket = new WebSocket(`${server.url.replace('http', 'ws')}/ws`, 'martillo.v1.json', { headers })
  let answerCount = 0
  sockets.push(socket)
  socket.on('message', (data) => {
    const { readId, replyTo, type } = JSON.parse(String(data))
    if (type === 'read_changed') pushed.push(`${caller} ${paths[readId]}`)
    if (replyTo !== undefined) answerCount += 1
  })

  await once(socket, 'message')
  for (const [id, path] of paths.entries())
    socket.send(JSON.stringify({ type: 'read', id, path, live: true }))
  await vi.waitUntil(() => answerCount === paths.length, 120_000)
}

/** Runs every read, and names those whose response differs although nothing had marked them. */
async function findMisses(): Promise<string[]> {
  const missed: string[] = []
  for (const read of reads) {
    const [reader] = read.readers
    if (reader === undefined || read.status !== 200 || registry.isDrifting(read)) continue

    const { runCount, version } = read
    const wasCurrent = registry.isCurrent(read)
    await registry.refreshOne(read, reader)
    const isUndisturbed = registry.isCurrent(read) && read.runCount === runCount + 1
    if (wasCurrent && isUndisturbed && read.version !== version)
      missed.push(`${read.definition.name} as ${reader.session.identity?.subject}`)
  }
  return missed
}

async function createDatedDraft(): Promise<string> {
  const terms = { title: 'Barn sale', draft: true, closesAt: Date.now() + 86_400_000 }
  const { id } = await server.arrange('operator', '/sales', terms)
  await server.arrange('operator', `/sales/${id}/lots`, { lot: '1', title: 'An anvil', openingBid: 500 })
  return String(id)
}

beforeAll(async () => {
  vi.spyOn(ReadAudit.prototype, 'start').mockReturnValue()
  const open = vi.spyOn(ReadRegistry.prototype, 'open')
  await server.start()

  await scene.draftLot()
  datedDraftId = await createDatedDraft()
  const paths = [await scene.draft(), datedDraftId].flatMap((id) => [
    `/auctions/${id}:1`,
    `/sales/${id}/lots`,
    `/sales/${id}/catalogue`,
    `/sales/${id}/catalogue?outline=true`,
  ])
  for (const { build, operation } of rows) {
    if (operation.method !== 'GET' || operation.live?.pollMs !== undefined) continue
    // A few reads need a sale that is over, and get one of their own.
    const { path } = await build(scene).catch(() => build(new Scene(server)))
    paths.push(path)
  }
  for (const caller of ['operator', 'manager', 'buyer'] as const) await readAll(caller, [...new Set(paths)])

  registry = open.mock.contexts[0] as ReadRegistry
  reads = open.mock.results.map(({ value }) => value as LiveRead).filter(({ status }) => status !== 403)
  vi.restoreAllMocks()
}, 300_000)

afterAll(async () => {
  for (const socket of sockets) socket.terminate()
  await server.stop()
})

test('FRESH2 an idle house runs no read of the state, and pushes nothing', { timeout: 300_000 }, async () => {
  expect(reads.length).toBeGreaterThan(150)

  // Background work from the set-up, or a new quarter of an hour, may disturb one attempt.
  await vi.waitFor(
    async () => {
      const before = reads.map(({ runCount }) => runCount)
      const untilMs = registry.nowMs + 4_000
      pushed.length = 0
      await vi.waitUntil(() => registry.nowMs >= untilMs, 60_000)

      const ran = reads.filter(({ runCount }, at) => runCount !== before[at])
      expect({ ran: ran.map(({ definition }) => definition.name), pushed }).toEqual({ ran: [], pushed: [] })
    },
    { timeout: 60_000 },
  )
})

test("FRESH2 handlers read through their call's cluster, unless they name a cache's keys", async () => {
  const running = new AsyncLocalStorage<{ unrecorded: number }>()
  const count =
    (read: Cluster['read'], step: number): Cluster['read'] =>
    (wanted, args) => {
      const run = running.getStore()
      if (run !== undefined) run.unrecorded += step
      return Reflect.apply(read, server.cluster, [wanted, args])
    }
  const { record } = Dependencies.prototype
  const readState = server.cluster.read
  vi.spyOn(server.cluster, 'read').mockImplementation(count(readState, 1))
  vi.spyOn(Dependencies.prototype, 'record').mockImplementation(function (this: Dependencies, cluster) {
    return record.call(this, { ...cluster, read: count(cluster.read, -1) })
  })

  const bypassing = new Set<string>()
  for (const { definition, readers } of reads)
    for (const { session } of readers) {
      const run = { unrecorded: 0 }
      await running.run(run, () => definition.compute(session, new Dependencies()))
      if (run.unrecorded > 0) bypassing.add(definition.name)
    }
  running.disable()
  vi.restoreAllMocks()

  expect([...bypassing].filter((name) => !withOwnKeys.has(name))).toEqual([])
})

/** Computes each read that has not declared that it may change within `ms`, and returns its body. */
async function computeSteadyReads(ms: number): Promise<Map<LiveRead, string>> {
  const bodies = new Map<LiveRead, string>()
  for (const read of reads) {
    const [reader] = read.readers
    if (reader === undefined) continue

    const dependencies = new Dependencies()
    const { body } = await read.definition.compute(reader.session, dependencies)
    // A preview declares the clock for the sake of lots with a duration.
    const followsClock = dependencies.keys.has(keys.moment) && !read.definition.key.includes(datedDraftId)
    if (!followsClock && dependencies.validForMs > ms) bodies.set(read, body)
  }
  return bodies
}

test('FRESH2 time alone changes no read, unless the read declares it', { timeout: 300_000 }, async () => {
  const stepMs = 61_000
  let aheadMs = 0
  // The clock stays ahead for the remaining tests, because the log's time cannot go back.
  vi.spyOn(systemClock, 'nowMs').mockImplementation(() => Date.now() + aheadMs)

  // Background work may disturb one attempt.
  await vi.waitFor(
    async () => {
      const before = await computeSteadyReads(2 * stepMs)
      aheadMs += stepMs
      server.cluster.state.group.lastAtMs = systemClock.nowMs()
      const after = await computeSteadyReads(0)

      const changed = [...before].filter(([read, body]) => after.get(read) !== body)
      expect(changed.map(([{ definition }]) => definition.name)).toEqual([])
      expect(before.size).toBeGreaterThan(150)
    },
    { timeout: 30_000, interval: 5_000 },
  )
})

/** These would end the readers' sockets. */
const endsAccess = ({ label, operation }: Row): boolean =>
  /^\/(tokens|sign-out)/.test(operation.path) || /^(removeBuyer|erase|merge|signOut)/.test(label)

/** These leave less for other writes to change. */
const isFinal = ({ label }: Row): boolean =>
  /^(remove|delete|cancel|close|void|block|hide|withdraw|writeOff|clear)/.test(label)

test('FRESH2 every write marks each read that it changes', { timeout: 900_000 }, async () => {
  const writes = rows
    .filter((row) => row.operation.method !== 'GET' && !row.label.endsWith(' draft') && !endsAccess(row))
    .sort((one, other) => Number(isFinal(one)) - Number(isFinal(other)))
  const missed: string[] = []
  let successCount = 0

  for (const { build, label, operation } of writes) {
    // An earlier write may have made this one's records impossible.
    const request = await build(scene).catch(() => undefined)
    if (request === undefined) continue

    const caller = operation.permission === 'bids.place' ? 'buyer' : 'operator'
    const { status } = await server.send(caller, operation.method, request.path, request.body)
    if (status >= 300) continue
    successCount += 1
    missed.push(...(await findMisses()).map((read) => `${read}, after ${label}`))
  }

  expect(missed).toEqual([])
  expect(successCount).toBeGreaterThan(50)
  expect(sockets.map(({ readyState }) => readyState)).toEqual(sockets.map(() => WebSocket.OPEN))
})
