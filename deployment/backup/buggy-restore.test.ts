import { mkdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { openSingleNode } from '../../state-cluster/index.ts'
import { definitionOf } from '../../state-cluster/machine/tables.ts'
import { auctionMachine } from '../../state-cluster/replica/applied-state.ts'
import { createAuction, enlistServer, placeBid } from '../../state-cluster/replica/testing/workload.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { readVersion } from '../process/installation.ts'
import { restoreContinuous } from './continuous-restore.ts'
import { openObjectStore } from './open-store.ts'
import { type RestoreSummary, singleNode } from './restore.ts'
import { StateShipper } from './state-shipper.ts'

const group = 0 as GroupId
const { signal } = new AbortController()
const ignore = (): void => undefined
const logger = { info: ignore, warn: ignore, error: ignore } as unknown as Logger
const folder = temporaryFolder()
const location = join(folder, 'backups')
const bids = definitionOf('place_bid') ?? expect.fail('place_bid is a command')
let restores = 0

beforeAll(async () => {
  const dataDir = join(folder, 'data')
  const node = await openSingleNode({ dataDir, onFatal: (error) => expect.fail(error.message) })
  const store = await openObjectStore(location, undefined)
  const shipper = new StateShipper({
    source: node.backupSource,
    deployment: { dataDir, elsewhere: [] },
    destination: { store, encrypt: undefined, keyId: 'none', signal, clock: systemClock, logger },
    snapshotEveryMs: 3_600_000,
    keepMs: 3_600_000,
  })
  for (const command of [enlistServer, createAuction(0), placeBid(1, 0), placeBid(2, 0)]) {
    await node.propose(group, command)
    await shipper.shipSegment()
    await shipper.shipSnapshot()
  }
  await shipper.signOff()
  await node.close()
})
afterEach(() => vi.restoreAllMocks())
afterAll(() => removeFolder(folder))

async function restore(): Promise<RestoreSummary> {
  const target = join(folder, `restored-${restores++}`)
  mkdirSync(target)
  const store = await openObjectStore(location, undefined)
  return restoreContinuous(
    { location, store, prefix: undefined, atMs: Infinity },
    { folder: target, node: singleNode(), decrypter: undefined, keepsPictures: true, signal },
  )
}

function fail(): never {
  throw new TypeError('injected')
}

test('a build without a bug restores the backup whole', async () => {
  expect(await restore()).toMatchObject({ auctions: 1, warnings: [] })
})

test.each<[string, () => unknown]>([
  ['throws on a bid', () => vi.spyOn(bids, 'run').mockImplementation(fail)],
  ['refuses a bid', () => vi.spyOn(bids, 'run').mockReturnValue({ ok: false, code: 'terms_invalid' })],
  ['cannot load the snapshot', () => vi.spyOn(auctionMachine, 'restoring').mockImplementation(fail)],
  ['loads another state', () => vi.spyOn(auctionMachine, 'stateHash').mockReturnValue('other')],
])('BACKUP6 a build that %s refuses, and names the version that wrote the backup', async (_, inject) => {
  inject()
  await expect(restore()).rejects.toThrow(
    `Nothing was restored: use Martillo ${readVersion()}, which wrote it`,
  )
})
