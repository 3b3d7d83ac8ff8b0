/** Seeded accidents with data folders and the destination, against real nodes. MARTILLO_CASES sets the number of seeds. */
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { openSingleNode } from '../../state-cluster/index.ts'
import { createAuction, enlistServer } from '../../state-cluster/replica/testing/workload.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { restoreContinuous } from './continuous-restore.ts'
import type { ObjectStore } from './object-store.ts'
import { openObjectStore } from './open-store.ts'
import { listPrefixes } from './prefixes.ts'
import { singleNode } from './restore.ts'
import { StateShipper } from './state-shipper.ts'

const group = 0 as GroupId
const { signal } = new AbortController()
const ignore = (): void => undefined
const logger = { info: ignore, warn: ignore, error: ignore } as unknown as Logger
const seeds = Array.from({ length: Number(process.env['MARTILLO_CASES'] ?? 2) }, (_, at) => at + 1)

test.each(seeds)(
  'BACKUP7: after each accident the backup restores whole or is reported as broken (seed %i)',
  async (seed) => {
    let random = seed * 7_919
    function pick(count: number): number {
      random = (random * 48_271) % 2_147_483_647
      return random % count
    }
    const folder = temporaryFolder()
    const at = (name: string): string => join(folder, name)
    const location = at('backups')
    const directory = await openObjectStore(location, undefined)
    let isFull = false
    const store: ObjectStore = {
      ...directory,
      put: (...args) => (isFull ? Promise.reject(new Error('no space left')) : directory.put(...args)),
    }
    let auctions = 0
    async function open(name: string) {
      const node = await openSingleNode({ dataDir: at(name), onFatal: (error) => expect.fail(error.message) })
      await node.propose(group, enlistServer)
      const shipper = new StateShipper({
        source: node.backupSource,
        deployment: { dataDir: at(name), elsewhere: [] },
        destination: { store, encrypt: undefined, keyId: 'none', signal, clock: systemClock, logger },
        snapshotEveryMs: 3_600_000,
        keepMs: 3_600_000,
      })
      /** One round of the loops of a process. */
      async function work(): Promise<void> {
        await node.propose(group, createAuction(auctions++))
        await shipper.watch()
        await shipper.shipSegment()
        await shipper.check()
        await shipper.shipSnapshot()
      }
      return { node, shipper, work }
    }
    function copy(from: string, to: string): void {
      rmSync(at(to), { recursive: true, force: true })
      if (existsSync(at(from)))
        cpSync(at(from), at(to), { recursive: true, filter: (path) => !path.endsWith('.sock') })
    }
    let real = await open('data')
    onTestFinished(() => real.node.close().then(() => removeFolder(folder)))
    async function restart(meanwhile: () => void): Promise<void> {
      await real.node.close()
      meanwhile()
      real = await open('data')
    }
    function pickObject(): string {
      const names = readdirSync(location, { recursive: true, encoding: 'utf8' }).filter((name) =>
        /\.(gz|json)$/.test(name),
      )
      return join(location, names.sort()[pick(names.length)] as string)
    }
    const accidents: Record<string, () => unknown> = {
      async 'run a copy'() {
        await restart(() => copy('data', 'copy'))
        const other = await open('copy')
        for (let round = 0; round < 3; round++) await (pick(3) === 0 ? real : other).work()
        await other.node.close()
      },
      'roll back the data': () => restart(() => copy('old data', 'data')),
      'roll back the destination': () => copy('old backups', 'backups'),
      'empty the destination': () => rmSync(location, { recursive: true }),
      'lose an object': () => rmSync(pickObject()),
      'cut an object'() {
        const path = pickObject()
        writeFileSync(path, readFileSync(path).subarray(0, -9))
      },
      async 'fill the destination'() {
        isFull = true
        await expect(real.work()).rejects.toThrow('no space')
        isFull = false
      },
    }
    /** Whether one of the prefixes restores to the real node's present state. */
    async function isWhole(): Promise<boolean> {
      for (const { name } of [...(await listPrefixes(store, signal))].reverse()) {
        rmSync(at('restored'), { recursive: true, force: true })
        mkdirSync(at('restored'))
        const context = {
          folder: at('restored'),
          node: singleNode(),
          decrypter: undefined,
          keepsPictures: true,
          signal,
        }
        const summary = await restoreContinuous(
          { location, store, prefix: name, atMs: Infinity },
          context,
        ).catch(ignore)
        if (summary && summary.groups[0]?.stateHash === real.node.status().groups[0]?.stateHash) return true
      }
      return false
    }

    await real.work()
    await restart(() => copy('data', 'old data'))
    await real.work()
    copy('backups', 'old backups')
    const names = Object.keys(accidents)
    while (names.length > 0) {
      const [name = ''] = names.splice(pick(names.length), 1)
      await real.work()
      await accidents[name]?.()
      await real.shipper.watch()
      await real.shipper.shipSegment()
      if (await real.shipper.check()) expect(await isWhole(), `reported as whole after: ${name}`).toBe(true)
      else expect(real.shipper.isRestorable).toBe(false)
      await real.work()
      await real.work()
      expect([await real.shipper.check(), await isWhole()], `repaired after: ${name}`).toEqual([true, true])
    }
  },
  120_000,
)
