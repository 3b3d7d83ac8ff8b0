/** `martillo backup` and `martillo restore` of a house with many photographs (docs/operating/backup.md). */
import { createCipheriv, hash } from 'node:crypto'
import { mkdirSync, readdirSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Job, JobContext } from './job.ts'

const picturesPerMegabyte = 2
const archiveName = 'house.tar.gz'

/** Random bytes stand in for JPEG files, because neither compresses. */
async function startWithPictures({ random, size, startHouse }: JobContext) {
  const house = await startHouse()
  const pictures = join(house.server.dataDir, 'pictures')
  mkdirSync(pictures, { recursive: true })

  const noise = createCipheriv(
    'aes-256-ctr',
    hash('sha256', String(random.bits()), 'buffer'),
    Buffer.alloc(16),
  )
  for (let count = 0; count < size * picturesPerMegabyte; count++) {
    const bytes = noise.update(Buffer.alloc(1e6 / picturesPerMegabyte))
    writeFileSync(join(pictures, `${hash('sha256', bytes).slice(0, 32)}-${bytes.length}.jpg`), bytes)
  }
  return { house, pictures }
}

export const backup: Job = {
  name: 'backup',
  unit: 'MB of photographs',
  usualSize: 100,
  measure: "the command's CPU",
  floor: 'tar with gzip -1',
  toFloorMax: 1,
  memoryGrowthMax: 1.5,
  async run(context) {
    const { house, pictures } = await startWithPictures(context)
    const floor = await house.runProgram('sh', ['-c', 'tar -C "$0" -c . | gzip -1 > floor.tar.gz', pictures])
    const { cpuMs, peakBytes, serverCpuMs } = await house.runCommand('backup', archiveName)

    if (statSync(join(context.folder, archiveName)).size < context.size * 1e6)
      throw new Error('the backup lacks pictures')
    return { ms: cpuMs, floorMs: floor.cpuMs, serverCpuMs, peakBytes }
  },
}

export const restore: Job = {
  name: 'restore',
  unit: 'MB of photographs',
  usualSize: 100,
  measure: "the command's CPU",
  floor: 'tar -xz, and sha256sum -c',
  toFloorMax: 2,
  memoryGrowthMax: 1.5,
  async run(context) {
    const { house } = await startWithPictures(context)
    await house.runCommand('backup', archiveName)
    const unpack = 'mkdir floor && cd floor && tar -xzf "../$0" && sha256sum --quiet -c SHA256SUMS'
    const floor = await house.runProgram('sh', ['-c', unpack, archiveName])
    const { cpuMs, peakBytes } = await house.runCommand(
      'restore',
      archiveName,
      '--data',
      'restored',
      '--drill',
    )

    if (readdirSync(join(context.folder, 'restored/pictures')).length !== context.size * picturesPerMegabyte)
      throw new Error('the restored folder lacks pictures')
    return { ms: cpuMs, floorMs: floor.cpuMs, serverCpuMs: 0, peakBytes }
  },
}
