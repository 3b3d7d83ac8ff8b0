/** Staff import a catalogue with a camera's photographs, and a page shows each (docs/guides/catalogue.md). */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import sharp from 'sharp'
import type { Random } from '../../lib/runtime/random.ts'
import { checkCount, type Job } from './job.ts'

const shownWidth = 800

/** Twelve megapixels of enlarged noise, which compress about as well as a photograph. */
function drawPhotograph(random: Random): Promise<Buffer> {
  const raw = { width: 200, height: 150, channels: 3 } as const
  const pixels = Uint8Array.from({ length: raw.width * raw.height * raw.channels }, () => random.below(256))
  return sharp(pixels, { raw }).resize(4_000, 3_000).jpeg({ quality: 90, optimiseCoding: false }).toBuffer()
}

const scaleEach = `
import { readdirSync } from 'node:fs'
import sharp from '${import.meta.resolve('sharp')}'
for (const name of readdirSync('photos')) await sharp('photos/' + name).resize(${shownWidth}).webp().toBuffer()`

interface Lots {
  readonly lots: readonly { readonly item: { readonly images: readonly { readonly url: string }[] } }[]
}

export const photographs: Job = {
  name: 'photographs',
  unit: 'photographs',
  usualSize: 2,
  measure: 'CPU of the command and the server',
  floor: `scaling each to ${shownWidth} pixels with sharp`,
  toFloorMax: 3,
  async run({ folder, random, size, startHouse }) {
    const rows = ['Lot,Title,Opening bid']
    mkdirSync(join(folder, 'photos'))
    for (let lot = 1; lot <= size; lot++) {
      rows.push(`${lot},Lamp ${lot},10`)
      writeFileSync(join(folder, `photos/${lot}.jpg`), await drawPhotograph(random))
    }
    writeFileSync(join(folder, 'lots.csv'), rows.join('\n'))
    const house = await startHouse()
    const { api } = house
    const { id } = await api.send('/sales', { title: 'Spring sale' })

    const floor = await house.runScript(scaleEach, [])
    let commandMs = 0
    const serverCpuMs = await house.measureServer(async () => {
      commandMs = (await house.runCommand('sale', 'import', id, 'lots.csv', '--pictures', 'photos')).cpuMs
      const images = (await api.send<Lots>(`/sales/${id}/lots`)).lots.flatMap(({ item }) => item.images)
      checkCount('photographs', images.length, size)
      for (const { url } of images) {
        const response = await fetch(`${house.server.url}${url}?width=${shownWidth}`)
        checkCount(
          'pixels of width',
          (await sharp(await response.arrayBuffer()).metadata()).width,
          shownWidth,
        )
      }
    })
    return { ms: commandMs + serverCpuMs, floorMs: floor.cpuMs, serverCpuMs }
  },
}
