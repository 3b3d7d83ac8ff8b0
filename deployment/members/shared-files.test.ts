/** Pictures and dead letters on members that call each other in one process, and that a test takes down at will. */
import { existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, onTestFinished } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { folderStore } from '../../server/office/pictures/folder-store.ts'
import { inspect, type PictureFile } from '../../server/office/pictures/picture.ts'
import { type Fate, fileBox } from '../../services/notifier/dead-letter-box.ts'
import { deadLetterFile } from '../../services/notifier/dead-letter-file.ts'
import type { Survey } from '../../state-cluster/index.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { CallError } from './calls.ts'
import { SharedDeadLetters } from './dead-letters.ts'
import type { Peers } from './majority.ts'
import type { CallHandler } from './member.ts'
import { PictureReplica } from './picture-replica.ts'
import { SharedPictures } from './pictures.ts'

const nameOf = (nodeId: number): string => `member-${nodeId}`

class Network {
  readonly folder = temporaryFolder()
  readonly down = new Set<number>()
  readonly #handlers = new Map<string, CallHandler>()
  readonly #calls: unknown[] = []
  readonly #nodeIds: readonly number[]
  readonly #voters: readonly number[]

  constructor(nodeIds = [1, 2, 3], voters = nodeIds) {
    this.#nodeIds = nodeIds
    this.#voters = voters
    onTestFinished(async () => {
      await this.finishCalls()
      removeFolder(this.folder)
    })
  }

  /** A write resolves once a majority has it. This waits for the other members too. */
  async finishCalls(): Promise<void> {
    await Promise.allSettled(this.#calls)
  }

  openFolder(nodeId: number): string {
    const dataDir = join(this.folder, nameOf(nodeId))
    mkdirSync(dataDir, { recursive: true })
    return dataDir
  }

  connect(self: number): Peers {
    const reaches = (nodeId: number): boolean =>
      nodeId === self || !(this.down.has(nodeId) || this.down.has(self))
    const members = this.#voters.map((nodeId) => ({ nodeId, role: 'voter' }))
    const survey = { groupCount: 1, reports: new Map([[1, { groups: [{ term: 1, members }] }]]) }

    return {
      name: nameOf(self),
      cluster: { survey: async () => survey as unknown as Survey },
      list: () =>
        this.#nodeIds.map((nodeId) => ({
          name: nameOf(nodeId),
          nodeId,
          address: '',
          isUp: reaches(nodeId),
          isServing: reaches(nodeId),
        })),
      handle: (handler, respond) => void this.#handlers.set(`${nameOf(self)} ${handler}`, respond),
      call: async (to, handler, body) => {
        const respond = this.#handlers.get(`${to} ${handler}`)
        if (respond === undefined || !reaches(Number(to.split('-')[1])))
          throw new CallError('unreachable', `${to} did not respond`)
        const response = respond(Buffer.from(body), nameOf(self))
        this.#calls.push(response)
        return Buffer.from(await response)
      },
    }
  }
}

describe('pictures', () => {
  const bytes = Buffer.from(
    'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mP8z8BQDwAEhQGAhKmMIQAAAABJRU5ErkJggg==',
    'base64',
  )
  const nameFile = async (): Promise<PictureFile> => ((await inspect(bytes)) as { file: PictureFile }).file

  /** Starts a member, or starts it again on the same folder. */
  async function start(network: Network, nodeId: number, quotaBytes = 1e6) {
    const member = network.connect(nodeId)
    const dataDir = network.openFolder(nodeId)
    const folder = join(dataDir, 'pictures')
    const store = folderStore(folder, quotaBytes, () => 1e12)
    const removedCopies: string[] = []
    const removeCopies = async ({ name }: PictureFile) => void removedCopies.push(name)
    const replica = await PictureReplica.open({ dataDir, folder, store, removeCopies })
    replica.serve(member)

    const pictures = new SharedPictures({ member, replica, clock: systemClock, logger: silentLogger })
    await pictures.prepare()
    const path = join(folder, (await nameFile()).name)
    return Object.assign(pictures, { path, removedCopies, hasFile: () => existsSync(path) })
  }

  async function startThree(network: Network) {
    return [await start(network, 1), await start(network, 2), await start(network, 3)] as const
  }

  it('MEMBERS12 an upload needs a majority, and a member that missed it fetches it for a reader', async () => {
    const network = new Network()
    const file = await nameFile()
    const [a, b, c] = await startThree(network)

    network.down.add(2).add(3)
    await expect(a.put(file, bytes)).rejects.toMatchObject({ code: 'no_majority' })
    network.down.delete(2)
    expect(await a.put(file, bytes)).toBe('stored')
    expect([a, b, c].map((one) => one.hasFile())).toEqual([true, true, false])

    // Alone, it cannot tell a picture that it lacks from one that does not exist.
    await expect(c.get(file)).rejects.toMatchObject({ code: 'no_majority' })
    network.down.add(1).delete(3)
    expect(await c.get(file)).toEqual(bytes)
    expect(c.hasFile()).toBe(true)
  })

  it('MEMBERS12 a member that missed a deletion does not bring the picture back', async () => {
    const network = new Network()
    const file = await nameFile()
    const [a, b, c] = await startThree(network)
    await a.put(file, bytes)
    await network.finishCalls()

    network.down.add(3)
    await a.remove(file)
    network.down.clear()
    await (await start(network, 2)).catchUp()
    await a.catchUp()
    expect([a, b, c].map((one) => one.hasFile())).toEqual([false, false, true])
    expect(await a.get(file)).toBeUndefined()

    const restarted = await start(network, 3)
    expect(restarted.hasFile()).toBe(false)
    expect(restarted.removedCopies).toContain(file.name)
  })

  it('MEMBERS12 a deleted picture can be uploaded again, also through a member that missed the deletion', async () => {
    const network = new Network()
    const file = await nameFile()
    const [a, b, c] = await startThree(network)
    network.down.add(3)
    await a.put(file, bytes)
    await a.remove(file)

    network.down.add(1).delete(3)
    expect(await c.put(file, bytes)).toBe('stored')
    network.down.clear()
    for (const one of [b, c, a]) await one.catchUp()
    expect([a, b, c].map((one) => one.hasFile())).toEqual([true, true, true])
  })

  it('MEMBERS12 a new member copies the pictures before it serves, and passes over a damaged file', async () => {
    const network = new Network()
    const [a] = await startThree(network)
    await a.put(await nameFile(), bytes)
    await network.finishCalls()
    writeFileSync(a.path, Buffer.alloc(bytes.length))

    rmSync(network.openFolder(3), { recursive: true })
    expect(readFileSync((await start(network, 3)).path)).toEqual(bytes)
  })

  it('MEMBERS23 a picture and the list of deletions are fetched again if they are cut short', async () => {
    const network = new Network()
    const [a] = await startThree(network)
    await a.put(await nameFile(), bytes)
    await network.finishCalls()
    writeFileSync(a.path, bytes.subarray(0, 5))
    writeFileSync(join(network.openFolder(1), 'deleted-pictures.json'), '{"hasCop')

    expect(await (await start(network, 1)).get(await nameFile())).toEqual(bytes)
    expect(readFileSync(a.path)).toEqual(bytes)
  })

  it('MEMBERS12 a member without a vote is not needed, and full disks are reported', async () => {
    const file = await nameFile()
    const two = new Network([1, 2], [1])
    two.down.add(2)
    expect(await (await start(two, 1)).put(file, bytes)).toBe('stored')

    const three = new Network()
    for (const nodeId of [2, 3]) await start(three, nodeId, 0)
    expect(await (await start(three, 1)).put(file, bytes)).toBe('full')
  })
})

describe('dead letters', () => {
  const wait = { timeoutMs: 1_000 }

  function start(network: Network, nodeId: number, removed = new Set<string>(), aheadMs = 0) {
    const path = join(network.openFolder(nodeId), 'dead-letters.jsonl')
    let ticks = 0
    const nowMs = (): number => 1_000 + aheadMs + ticks++
    const share = (line: string): Promise<void> => shared.share(line)
    const isRemoved = async ({ recipient }: { recipient: string }) => removed.has(recipient)
    const file = deadLetterFile(path, nowMs, undefined, { share, checkRemovals: () => isRemoved })
    const shared = new SharedDeadLetters(network.connect(nodeId), file.copy)

    async function visit(fate: Fate, only?: string): Promise<string[]> {
      const box = fileBox(path, nowMs, async () => ({ ok: true, status: 204 }), share)
      const kept: string[] = []
      for await (const { became, letter } of box.visit(({ id }) => (id === only ? fate : 'keep')))
        if (became === 'kept') kept.push(letter.id)
      return kept
    }
    return {
      add: (id: string, groupId = 'ada') =>
        file({ deduplicationId: id, groupId, body: JSON.stringify({ id }) }, 'status 500'),
      list: () => visit('keep'),
      drop: (id: string) => visit('drop', id),
      catchUp: () => shared.catchUp(wait),
      erase: () => file.erase(isRemoved),
    }
  }

  it('MEMBERS11 a dead letter needs a majority, and a member that was down gets them all in order', async () => {
    const network = new Network()
    const a = start(network, 1)
    const b = start(network, 2)
    const c = start(network, 3)
    network.down.add(2).add(3)
    await expect(a.add('first')).rejects.toMatchObject({ code: 'no_majority' })
    network.down.delete(2)
    await a.add('first')
    network.down.add(2).delete(3)
    await a.add('second')

    network.down.add(1).delete(2)
    for (const one of [b, c]) await one.catchUp()
    expect([await b.list(), await c.list()]).toEqual([
      ['first', 'second'],
      ['first', 'second'],
    ])
  })

  it('MEMBERS11 a dropped letter stays dropped, whatever the clocks and the order of the lines', async () => {
    const network = new Network()
    const a = start(network, 1, undefined, 60_000)
    const b = start(network, 2)
    const c = start(network, 3)
    network.down.add(3)
    await a.add('first')
    network.down.add(1).delete(3)
    await b.drop('first')

    network.down.add(2).delete(1)
    await c.catchUp()
    await a.catchUp()
    expect([await a.list(), await b.list(), await c.list()]).toEqual([[], [], []])
  })

  it('MEMBERS11 the letters of a removed buyer do not come back from a member that was down', async () => {
    const network = new Network()
    const removed = new Set<string>()
    const a = start(network, 1, removed)
    const b = start(network, 2, removed)
    await a.add('hers', 'ada')
    await a.add('his', 'ben')

    removed.add('ada')
    await a.erase()
    await a.catchUp()
    expect([await a.list(), await b.list()]).toEqual([['his'], ['hers', 'his']])
  })
})
