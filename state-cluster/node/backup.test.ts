import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from 'vitest'
import { checkBackup, restoreBackup } from './backup.ts'
import { NodeBench } from './testing/nodes.ts'

let dataDir: string
beforeEach(async () => {
  dataDir = await mkdtemp(join(tmpdir(), 'martillo-backup-'))
})
afterEach(() => rm(dataDir, { recursive: true }))

async function* bytesOf(text: string): AsyncGenerator<Uint8Array> {
  yield Buffer.from(text)
}

const restore = (text: string) =>
  restoreBackup(bytesOf(text), { dataDir, nodeId: 1, clusterId: 'new', members: new Map(), nowMs: 0 })

describe('restoring', () => {
  it('STORE17: a backup in another format is refused, and says which is read', async () => {
    await expect(restore('martillo backup 3\n')).rejects.toMatchObject({
      code: 'foreign_data',
      message: 'the backup has format 3, this version reads 1: use the version that wrote it',
    })
  })

  it('BACKUP2: the backup of a node that has no data is refused', async () => {
    const bench = new NodeBench()
    onTestFinished(() => bench.close())
    const founder = await bench.open(1, await bench.membersOf(3))
    expect(await founder.backupSource.openSnapshot()).toBeUndefined()
    await expect(checkBackup(founder.backup())).rejects.toThrow('the backup is empty')
    const options = { dataDir, nodeId: 1, clusterId: 'new', members: new Map(), nowMs: 0 }
    await expect(restoreBackup(founder.backup(), options)).rejects.toThrow('the backup is empty')
  })

  it('BACKUP2: other bytes than a backup, or a part of one, are refused', async () => {
    await expect(restore('something else, of any length')).rejects.toMatchObject({ code: 'corrupt' })
    await expect(restore('martillo backup 1\n')).rejects.toMatchObject({ code: 'corrupt' })
  })
})
