/** A JavaScript program reads a lot again and again (clients/core/README.md). */
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { root } from '../../tests/support/processes.ts'
import type { Job } from './job.ts'

export const clientUrl = pathToFileURL(join(root, 'dist/node-client.js')).href

/** `setup` defines `read`, which resolves with the lot. */
const writeProgram = (setup: string): string => `
const { MARTILLO_URL: url, MARTILLO_TOKEN: token } = process.env
const [count, id, title] = process.argv.slice(1)
${setup}
for (let done = 0; done < Number(count); done++)
  if ((await read()).title !== title) throw new Error('this is another lot')
`

const withClient = writeProgram(`
const http = (await import('${clientUrl}')).connectHttp(url, token)
const read = () => http.auction(id)`)

const withFetch = writeProgram(`
const headers = { authorization: 'Bearer ' + token }
const read = async () => (await fetch(url + '/auctions/' + id, { headers })).json()`)

export const javascriptReads: Job = {
  name: 'javascript-reads',
  unit: 'reads',
  usualSize: 300,
  measure: "the program's CPU",
  floor: 'the same requests with fetch',
  toFloorMax: 2,
  async run({ random, size, startHouse }) {
    const house = await startHouse()
    const title = `Vase ${random.bits()}`
    const { id } = await house.api.send('/auctions', { title, openingBid: 100, durationMs: 3_600_000 })
    const run = (program: string) => house.runScript(program, [String(size), id, title])

    const floor = await run(withFetch)
    const { cpuMs, peakBytes, serverCpuMs } = await run(withClient)
    return { ms: cpuMs, floorMs: floor.cpuMs, serverCpuMs, peakBytes }
  },
}
