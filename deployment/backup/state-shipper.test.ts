/** The shipper and the restore against a real node and a directory, driven step by step. */
import { createHash } from 'node:crypto'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { Decrypter } from 'age-encryption'
import { expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { openSingleNode, type SingleNode } from '../../state-cluster/index.ts'
import { createAuction, enlistServer, serverId } from '../../state-cluster/replica/testing/workload.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { restoreContinuous } from './continuous-restore.ts'
import type { Destination } from './destination.ts'
import { generateKey, identifyKey, loadEncryption } from './encryption.ts'
import type { ObjectStore } from './object-store.ts'
import { openObjectStore } from './open-store.ts'
import { PictureShipper } from './picture-shipper.ts'
import { choosePrefix, describePassedOver, type Prefix } from './prefixes.ts'
import { singleNode } from './restore.ts'
import { StateShipper } from './state-shipper.ts'

const group = 0 as GroupId
const hourMs = 3_600_000
const noKey: Pick<Destination, 'encrypt' | 'keyId'> = { encrypt: undefined, keyId: identifyKey(undefined) }

async function createKey() {
  const { identity, recipient } = await generateKey()
  const decrypter = new Decrypter()
  decrypter.addIdentity(identity)
  return { decrypter, encrypt: await loadEncryption({ recipient }), keyId: identifyKey(recipient) }
}

async function openBench(settings = {}) {
  const folder = temporaryFolder()
  const dataDir = join(folder, 'data')
  const location = join(folder, 'backups')
  const node = await openSingleNode({ dataDir, settings, onFatal: (error) => expect.fail(error.message) })
  onTestFinished(() => node.close().then(() => removeFolder(folder)))
  await node.propose(group, enlistServer)
  const { signal } = new AbortController()
  const directory = await openObjectStore(location, undefined)
  const control = {
    isDown: false,
    aheadMs: 0,
    warnings: [] as string[],
    decrypter: undefined as Decrypter | undefined,
  }
  const store: ObjectStore = {
    ...directory,
    put: (...args) =>
      control.isDown ? Promise.reject(new Error('the bucket is down')) : directory.put(...args),
  }
  const clock = { ...systemClock, nowMs: () => Date.now() + control.aheadMs }
  const logger = {
    info: () => undefined,
    warn: (event: string) => control.warnings.push(event),
  } as unknown as Logger
  let auctions = 0
  let restores = 0
  return {
    control,
    dataDir,
    node,
    list: (part: string) => readdirSync(join(location, node.clusterId, part)),
    newPictureShipper: (key = noKey) =>
      new PictureShipper(join(dataDir, 'pictures'), { store, ...key, signal, clock, logger }),
    newShipper: (key = noKey) =>
      new StateShipper({
        source: node.backupSource,
        deployment: { dataDir, elsewhere: [] },
        destination: { store, ...key, signal, clock, logger },
        snapshotEveryMs: hourMs,
        keepMs: 3 * hourMs,
      }),
    async create(count: number) {
      for (let left = count; left > 0; left--) await node.propose(group, createAuction(auctions++))
    },
    /** Restores, and checks the result, by default against the node's present state. */
    async expectRestorable(atMs = Infinity, [present] = node.status().groups) {
      const target = join(folder, `restored-${restores++}`)
      mkdirSync(target)
      const context = {
        folder: target,
        node: singleNode(),
        decrypter: control.decrypter,
        keepsPictures: true,
        signal,
      }
      const { groups } = await restoreContinuous({ location, store, prefix: undefined, atMs }, context)
      expect(groups).toEqual([{ groupId: 0, index: present?.appliedIndex, stateHash: present?.stateHash }])
      return target
    },
  }
}

async function shipAll(shipper: StateShipper) {
  while (await shipper.shipSegment());
  await shipper.shipSnapshot()
  await shipper.shipSegment()
}

/** Makes a checkpoint, after which the log is compacted. */
async function checkpoint(node: SingleNode) {
  for await (const _ of (await node.backupSource.openSnapshot()) ?? []);
}

test('the log is kept during an outage and shipped after it, with a key that changed meanwhile', async () => {
  const bench = await openBench({ logTailBytesMax: 256 })
  const shipper = bench.newShipper()
  await shipAll(shipper)
  bench.control.isDown = true
  await bench.create(30)
  writeFileSync(join(bench.dataDir, 'jwt.secret'), 'rotated')
  await expect(shipper.shipSegment()).rejects.toThrow('down')
  await checkpoint(bench.node)
  await bench.create(1)
  await checkpoint(bench.node)
  bench.control.isDown = false
  await shipAll(shipper)
  expect(bench.list('snapshots')).toHaveLength(1)
  expect(readFileSync(join(await bench.expectRestorable(), 'jwt.secret'), 'utf8')).toBe('rotated')
})

test('when the log was compacted beyond the backup, a new snapshot closes the gap', async () => {
  const bench = await openBench({ logTailBytesMax: 256, logKeptBytesMax: 0 })
  const shipper = bench.newShipper()
  await shipAll(shipper)
  const [shipped = 0] = bench.node.backupSource.appliedIndexes()
  await bench.create(30)
  await checkpoint(bench.node)
  await expect
    .poll(() => bench.node.status().groups[0]?.firstIndex, { timeout: 60_000 })
    .toBeGreaterThan(shipped + 1)
  await shipper.shipSegment()
  expect(bench.control.warnings).toEqual(['backup_log_gap'])
  expect(shipper.isRestorable).toBe(false)
  await bench.create(1)
  await shipAll(shipper)
  expect(bench.list('snapshots')).toHaveLength(2)
  await bench.expectRestorable()
})

test('a new process continues without a snapshot, and old objects go only after a snapshot has succeeded', async () => {
  const bench = await openBench()
  await shipAll(bench.newShipper())
  await bench.create(2)
  const shipper = bench.newShipper()
  await shipAll(shipper)
  const [first, ...others] = bench.list('snapshots')
  expect(others).toEqual([])
  const [firstSegment] = bench.list('log')

  bench.control.aheadMs = 2 * hourMs
  await bench.create(1)
  await shipAll(shipper)
  bench.control.aheadMs = 6 * hourMs
  bench.control.isDown = true
  await expect(shipper.shipSnapshot()).rejects.toThrow('down')
  expect(bench.list('snapshots')).toEqual([first, expect.any(String)])
  bench.control.isDown = false
  await shipAll(shipper)
  expect(bench.list('snapshots')).toHaveLength(2)
  expect(bench.list('snapshots')).not.toContain(first)
  expect(bench.list('log')).not.toContain(firstSegment)
  await bench.create(1)
  await shipAll(shipper)
  await bench.expectRestorable()
})

test('after the encryption key has changed, the new key alone restores the state and the pictures', async () => {
  const bench = await openBench()
  const picture = `pictures/${createHash('sha256').update('a clock').digest('hex').slice(0, 32)}-7.png`
  mkdirSync(join(bench.dataDir, 'pictures'))
  writeFileSync(join(bench.dataDir, picture), 'a clock')
  const first = await createKey()
  const second = await createKey()
  for (const key of [first, second, second]) {
    const shipper = bench.newShipper(key)
    const pictures = bench.newPictureShipper(key)
    await bench.create(1)
    await shipAll(shipper)
    await bench.create(1)
    await shipAll(shipper)
    await shipper.signOff()
    while (await pictures.ship());
    bench.control.decrypter = key.decrypter
    expect(readFileSync(join(await bench.expectRestorable(), picture), 'utf8')).toBe('a clock')
  }
  expect(bench.list('snapshots')).toHaveLength(2)
})

test('heartbeats alone are not shipped until something changes', async () => {
  const bench = await openBench()
  const shipper = bench.newShipper()
  await bench.create(1)
  await shipAll(shipper)
  const { epoch } = (await bench.node.propose(group, enlistServer)) as { epoch: number }
  await shipAll(shipper)
  const before = bench.list('log')
  await bench.node.propose(group, { type: 'conduct', serverId, epoch })
  await shipAll(shipper)
  expect(bench.list('log')).toEqual(before)
  await bench.create(1)
  await shipAll(shipper)
  await bench.expectRestorable()
})

test('BACKUP6: a restore passes over a damaged snapshot', async () => {
  const bench = await openBench()
  const shipper = bench.newShipper()
  await shipAll(shipper)
  await bench.create(1)
  bench.control.aheadMs = 2 * hourMs
  await shipAll(shipper)
  await bench.create(1)
  await shipAll(shipper)
  writeFileSync(
    join(
      bench.dataDir,
      '../backups',
      bench.node.clusterId,
      'snapshots',
      bench.list('snapshots')[1] as string,
    ),
    'x',
  )
  await bench.expectRestorable()
})

test('a prefix is chosen only if the choice is clear', () => {
  const prefix = (name: string, fromMs: number, toMs: number, auctions = 1): Prefix => ({
    name,
    fromMs,
    toMs,
    snapshots: [],
    status: { auctions, buyers: 0, indexes: [], atMs: toMs },
  })
  const original = prefix('a', 0, 100)
  const choose = (others: Prefix[], atMs = Infinity, wanted?: string) =>
    choosePrefix([original, ...others], wanted, atMs).name
  expect(choose([prefix('b.restored', 200, 300)])).toBe('b.restored')
  expect(choose([prefix('b.restored', 200, 300)], 50)).toBe('a')
  expect(choose([prefix('empty', 200, 300, 0)])).toBe('a')
  expect(() => choose([prefix('a.fork-01', 200, 300)])).toThrow('--prefix')
  expect(() => choose([prefix('unrelated', 200, 300)])).toThrow('--prefix')
  expect(() => choose([prefix('trial.restored', 50, 60)])).toThrow('--prefix')
  expect(choose([prefix('trial.restored', 50, 60)], Infinity, 'a')).toBe('a')
  expect(() => choose([], Infinity, 'other')).toThrow('no prefix other')
  const overruled = { ...prefix('b.restored', 50, 300), replacedBy: ['a'] }
  expect(choose([overruled])).toBe('a')
  expect(() => choose([{ ...overruled, replacedBy: ['elsewhere'] }])).toThrow('replaced')
  const restored = prefix('b.restored', 200, 300)
  expect(describePassedOver([original, restored], restored)).toEqual([
    expect.stringContaining('only in the prefix a ('),
  ])
  expect(describePassedOver([original, restored], original)).toEqual([])
})

test('a restore to a time passes through the entries of a clock that was ahead', async () => {
  const bench = await openBench()
  const shipper = bench.newShipper()
  async function runAhead(aheadMs: number): Promise<void> {
    bench.control.aheadMs = aheadMs
    await bench.node.propose(group, { type: 'shift_clock', toMs: Date.now() + aheadMs })
    await bench.create(2)
    await shipAll(shipper)
  }
  await shipAll(shipper)
  await runAhead(24 * hourMs)
  await runAhead(0)
  const stamp = async (): Promise<number> =>
    Object(await bench.node.propose(group, { type: 'conduct', serverId, epoch: 1 })).atMs
  const atMs = await stamp()
  let { groups } = bench.node.status()
  while ((await stamp()) === atMs) ({ groups } = bench.node.status())
  await bench.create(1)
  await shipAll(shipper)
  await bench.expectRestorable(atMs, groups)
})
