/** Majority writes and deletion marks, under seeded crashes, partitions and replacements. */
import { join } from 'node:path'
import { range } from 'es-toolkit'
import sharp from 'sharp'
import { expect, it, onTestFinished } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { Random } from '../../lib/runtime/random.ts'
import { folderStore } from '../../server/office/pictures/folder-store.ts'
import { inspect, type PictureFile } from '../../server/office/pictures/picture.ts'
import { fileBox } from '../../services/notifier/dead-letter-box.ts'
import { deadLetterFile } from '../../services/notifier/dead-letter-file.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { testSeed } from '../../tests/support/seed.ts'
import { CallError } from './calls.ts'
import { SharedDeadLetters } from './dead-letters.ts'
import { PictureReplica } from './picture-replica.ts'
import { SharedPictures } from './pictures.ts'
import { FaultyNetwork } from './testing/faulty-network.ts'

/** One member's copy of a set of numbered items. */
interface Copy {
  add(item: number): Promise<unknown>
  remove(item: number): Promise<unknown>
  has(item: number): Promise<boolean>
  catchUp(): Promise<void>
}

const pictures = await Promise.all(
  range(4).map(async (item) => {
    const bytes = await sharp({ create: { width: item + 1, height: 1, channels: 3, background: 'red' } })
      .png()
      .toBuffer()
    return { bytes, file: ((await inspect(bytes)) as { file: PictureFile }).file }
  }),
)
const pictureAt = (item: number) => pictures[item] as (typeof pictures)[number]

async function startPictures(network: FaultyNetwork, nodeId: number): Promise<Copy> {
  const member = network.connect(nodeId)
  const dataDir = network.openFolder(nodeId)
  const folder = join(dataDir, 'pictures')
  const store = folderStore(folder, 1e6, () => 1e12)
  const replica = await PictureReplica.open({ dataDir, folder, store, removeCopies: async () => undefined })
  replica.serve(member)

  const shared = new SharedPictures({ member, replica, clock: new ManualClock(), logger: silentLogger })
  await shared.prepare()
  return {
    add: (item) => shared.put(pictureAt(item).file, pictureAt(item).bytes),
    remove: (item) => shared.remove(pictureAt(item).file),
    has: async (item) => (await replica.read(pictureAt(item).file)) !== undefined,
    catchUp: () => shared.catchUp(),
  }
}

async function startLetters(network: FaultyNetwork, nodeId: number): Promise<Copy> {
  const path = join(network.openFolder(nodeId), 'dead-letters.jsonl')
  // The members' clocks differ by minutes.
  let ticks = 0
  const nowMs = () => 1_000 + (nodeId % 3) * 60_000 + ticks++
  const share = (line: string): Promise<void> => shared.share(line)
  const file = deadLetterFile(path, nowMs, undefined, { share, checkRemovals: () => async () => false })
  const shared = new SharedDeadLetters(network.connect(nodeId), file.copy)

  async function visit(item: number, fate: 'drop' | 'keep') {
    const box = fileBox(path, nowMs, async () => ({ ok: true, status: 204 }), share)
    let isFound = false
    for await (const { letter } of box.visit(({ id }) => (id === `letter-${item}` ? fate : 'keep')))
      isFound ||= letter.id === `letter-${item}`
    return isFound
  }
  return {
    add: (item) =>
      file(
        { deduplicationId: `letter-${item}`, groupId: 'ada', body: JSON.stringify({ id: `letter-${item}` }) },
        'status 500',
      ),
    remove: (item) => visit(item, 'drop'),
    has: (item) => visit(item, 'keep'),
    catchUp: () => shared.catchUp({}),
  }
}

class Run {
  readonly counts = { acknowledged: 0, refused: 0 }
  readonly #random: Random
  readonly #network: FaultyNetwork
  readonly #start: typeof startPictures
  readonly #copies = new Map<number, Copy>()
  /** Whether each item is present after its last acknowledged change. */
  readonly #acknowledged = new Map<number, boolean>()
  /** Refused changes, which may still take effect until the members have caught up. */
  #refused: { item: number; isPresent: boolean }[] = []

  constructor(random: Random, start: typeof startPictures) {
    const folder = temporaryFolder()
    onTestFinished(() => removeFolder(folder))
    this.#random = random
    this.#network = new FaultyNetwork(folder, random)
    this.#start = start
    for (const nodeId of this.#network.nodeIds) this.#network.crashed.add(nodeId)
  }

  async recover() {
    const network = this.#network
    network.heal()
    for (const nodeId of network.nodeIds) if (network.crashed.has(nodeId)) await this.#boot(nodeId)
  }

  async #boot(nodeId: number) {
    this.#network.crashed.delete(nodeId)
    this.#copies.set(nodeId, await this.#start(this.#network, nodeId))
  }

  async step(chooseNew: () => number) {
    const network = this.#network
    const nodeId = this.#random.pick(network.nodeIds)
    if (network.crashed.has(nodeId)) return await this.#boot(nodeId)

    const copy = this.#copies.get(nodeId) as Copy
    const move = this.#random.pick([
      'add',
      'add',
      'remove',
      'remove',
      'crash',
      'partition',
      'late',
      'catch up',
    ])
    if (move === 'crash') network.crashed.add(nodeId)
    if (move === 'partition') network.partition()
    if (move === 'late') await network.deliverLate()
    if (move === 'catch up') await copy.catchUp()
    if (move === 'add') await this.#change(copy, chooseNew(), true)
    if (move === 'remove') {
      const item = this.#random.pick([0, ...this.#acknowledged.keys()].slice(-4))
      if (await copy.has(item)) await this.#change(copy, item, false)
    }
    await network.settle()
  }

  async #change(copy: Copy, item: number, isPresent: boolean) {
    try {
      await (isPresent ? copy.add(item) : copy.remove(item))
      this.#acknowledged.set(item, isPresent)
      this.counts.acknowledged += 1
    } catch (error) {
      if (!(error instanceof CallError)) throw error
      this.#acknowledged.set(item, this.#acknowledged.get(item) ?? false)
      this.#refused.push({ item, isPresent })
      this.counts.refused += 1
    }
  }

  /** A machine is lost with its disk, before any other has caught up with it. */
  replaceOne() {
    const network = this.#network
    const lost = this.#random.pick(network.nodeIds)
    const successor = Math.max(...network.nodeIds) + 1
    network.nodeIds = [...network.nodeIds.filter((nodeId) => nodeId !== lost), successor]
    network.crashed.add(lost).add(successor)
    this.#copies.delete(lost)
  }

  async expectAgreement() {
    await this.#network.deliverLate()
    const copies = [...this.#copies.values()]
    for (const copy of [...copies, ...copies]) await copy.catchUp()

    for (const [item, isPresent] of this.#acknowledged) {
      const found = await Promise.all(copies.map((copy) => copy.has(item)))
      const allowed = [
        isPresent,
        ...this.#refused.filter((one) => one.item === item).map((one) => one.isPresent),
      ]
      expect(
        allowed.map((value) => [value, value, value]),
        `item ${item}`,
      ).toContainEqual(found)
      this.#acknowledged.set(item, found[0] as boolean)
    }
    this.#refused = []
  }
}

async function play(run: Run, chooseNew: () => number) {
  await run.recover()
  for (const round of range(12)) {
    for (const _ of range(20)) await run.step(chooseNew)
    if (round % 3 > 0) run.replaceOne()
    await run.recover()
    await run.expectAgreement()
  }
  expect(run.counts.acknowledged).toBeGreaterThan(10)
  expect(run.counts.refused).toBeGreaterThan(0)
}

it.each(range(6))(
  'MEMBERS12 acknowledged uploads and deletions hold on every member (run %i)',
  async (number) => {
    const random = new Random(testSeed, number)
    await play(new Run(random, startPictures), () => random.below(pictures.length))
  },
)

it.each(range(2))(
  'MEMBERS11 acknowledged dead letters and drops hold on every member (run %i)',
  async (number) => {
    let count = 0
    await play(new Run(new Random(testSeed, number), startLetters), () => count++)
  },
)
