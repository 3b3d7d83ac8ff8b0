/** A format number names one layout. The numbers and layouts are read from data that each version wrote. */
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import type { GroupId } from '../../protocol/ids.ts'
import { removeFolder, temporaryFolder } from '../../tests/support/processes.ts'
import { keptReleases, readPart, unpackFiles } from '../../tests/support/releases.ts'
import { openSingleNode } from '../node/single-node.ts'
import { loadRows } from '../storage/checkpoint.ts'
import { decodeBytes, hardStateKey, metaKey, partsOfRowName } from '../storage/layout.ts'
import { openLmdbStore } from '../storage/lmdb-store.ts'
import { unpack } from '../storage/pack.ts'

const folder = temporaryFolder()
afterAll(() => removeFolder(folder))
const groupId = 0 as GroupId

async function describeData(version: string, dataDir: string, backup: Buffer) {
  const store = openLmdbStore(join(dataDir, 'state'))
  const [format] = unpack(decodeBytes(metaKey, store.get(metaKey) as Uint8Array, 'meta')) as [number]
  const [[firstRow] = [new Uint8Array()]] = [...loadRows(store, groupId)]
  const layout = `rows begin with ${partsOfRowName(firstRow)}, log in LMDB: ${store.get(hardStateKey(groupId)) !== undefined}`
  await store.close()
  const backupFormat = Number(/^martillo backup (\d+)\n/.exec(backup.toString('latin1', 0, 32))?.[1])
  return { version, layout, folder: format, backup: backupFormat }
}

async function describeCurrent() {
  const dataDir = join(folder, 'current')
  const node = await openSingleNode({ dataDir, onFatal: (error) => expect.unreachable(error.message) })
  const chunks = await Array.fromAsync(node.backupSource.readSnapshot())
  await node.close()
  return await describeData('current', dataDir, Buffer.concat(chunks))
}

test('STORE17: a version keeps the format number and layout of the one before it, or takes a number above all earlier ones', async () => {
  const all: Awaited<ReturnType<typeof describeData>>[] = []
  for (const version of ['0.1.0', ...keptReleases().map((release) => release.version)]) {
    unpackFiles(readPart(version, 'start-stopped'), join(folder, version))
    all.push(await describeData(version, join(folder, version), readPart(version, 'start-backup')))
  }
  all.push(await describeCurrent())
  const reused = all.flatMap((one, at) =>
    (['folder', 'backup'] as const).flatMap((kind) => {
      const earlier = all.slice(0, at)
      const isKept = earlier.at(-1)?.[kind] === one[kind] && earlier.at(-1)?.layout === one.layout
      const isNew = earlier.every((other) => other[kind] < one[kind])
      return isKept || isNew ? [] : [`${one.version}: ${kind} format ${one[kind]}`]
    }),
  )
  // Release 0.2.0 started counting again, which is why 0.1.0 is recognised by its layout. Never add to this list.
  expect(reused).toEqual(['0.2.0: folder format 2', '0.2.0: backup format 1'])
})
