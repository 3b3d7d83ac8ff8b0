/** Staff import a catalogue from a CSV file (docs/reference/catalogue-files.md). */
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Job } from './job.ts'

const dayMs = 86_400_000

const postBatches = `
const { MARTILLO_URL: url, MARTILLO_TOKEN: token } = process.env
const headers = { authorization: 'Bearer ' + token, 'content-type': 'application/json' }
const lots = JSON.parse((await import('node:fs')).readFileSync('lots.json', 'utf8'))
for (let at = 0; at < lots.length; at += 100) {
  const body = JSON.stringify({ lots: lots.slice(at, at + 100) })
  const response = await fetch(url + '/sales/' + process.argv[1] + '/lots/batch', { method: 'POST', headers, body })
  const text = await response.text()
  if (!response.ok) throw new Error(text)
}`

export const saleImport: Job = {
  name: 'sale-import',
  unit: 'lots',
  usualSize: 300,
  measure: 'CPU of the command and the server',
  floor: 'the same lots posted in batches with fetch',
  toFloorMax: 3,
  async run({ folder, random, size, startHouse }) {
    const lots = Array.from({ length: size }, (_, at) => ({
      lot: String(at + 1),
      title: `Lamp ${random.bits()}`,
      openingBid: 1_000 * (1 + random.below(50)),
    }))
    const rows = lots.map(({ lot, openingBid, title }) => `${lot},${title},${openingBid / 100}`)
    writeFileSync(join(folder, 'lots.csv'), ['Lot,Title,Opening bid', ...rows].join('\n'))
    writeFileSync(join(folder, 'lots.json'), JSON.stringify(lots))

    // Each gets a server of its own, so that neither finds code that the other has warmed up.
    async function startSale() {
      const house = await startHouse()
      const { id } = await house.api.send('/sales', { title: 'Spring sale', closesAt: Date.now() + dayMs })
      return { house, id }
    }
    const plain = await startSale()
    const floor = await plain.house.runScript(postBatches, [plain.id])
    const { house, id } = await startSale()
    const { cpuMs, peakBytes, serverCpuMs } = await house.runCommand('sale', 'import', id, 'lots.csv')

    // This rejects if the last lot is missing.
    await house.api.send(`/auctions/${id}:${size}`)
    return { ms: cpuMs + serverCpuMs, floorMs: floor.cpuMs + floor.serverCpuMs, serverCpuMs, peakBytes }
  },
}
