/** `martillo reports run`, in the formats that people open (docs/guides/reports.md). */
import { checkCount, type Job } from './job.ts'
import { addServerCpu, type JobHouse, type ProgramCost } from './job-house.ts'
import { createSale, createSaleWithBids, issueAuditorToken, placeBids, registerBidders } from './sales.ts'

const bidsPerLot = 100

async function runReport(
  house: JobHouse,
  rowCount: number,
  ...args: readonly string[]
): Promise<ProgramCost> {
  const cost = await house.runCommand('reports', 'run', ...args, '--so-far', '--json')
  checkCount('rows', (JSON.parse(cost.stdout) as { readonly rows: number }).rows, rowCount)
  return cost
}

const countExportedBids = `
const headers = { authorization: 'Bearer ' + process.env.MARTILLO_TOKEN }
const address = new URL('/exports/bids?from=0&to=' + Date.now(), process.env.MARTILLO_URL)
let count = 0
for (;;) {
  const { next, rows } = await (await fetch(address, { headers })).json()
  count += rows.length
  if (next === undefined) break
  address.searchParams.set('after', next)
}
console.log(count)`

export const csvReport: Job = {
  name: 'csv-report',
  unit: 'bids',
  usualSize: 3_000,
  measure: 'CPU of the command and the server',
  floor: 'the same rows from the export API with fetch',
  toFloorMax: 2,
  async run({ random, size, startHouse }) {
    const house = await startHouse()
    const { api } = house
    const tokens = await registerBidders(api)
    const { lotIds } = await createSale(api, Math.ceil(size / bidsPerLot), tokens)
    await placeBids(api, { count: size, lotIds, random, tokens })
    const token = await issueAuditorToken(api)

    await house.waitUntilIdle()
    const cost = await runReport(house, size, 'bids', '--token', token)
    const floor = await house.runScript(countExportedBids, [], { MARTILLO_TOKEN: token })
    checkCount('exported bids', Number(floor.stdout), size)
    const { peakBytes, serverCpuMs } = cost
    return { ms: addServerCpu(cost), floorMs: addServerCpu(floor), serverCpuMs, peakBytes }
  },
}

const defineStatements = (name: string, format: string, toFloorMax: number): Job => ({
  name,
  unit: 'purchases',
  usualSize: 300,
  measure: 'CPU of the command and the server',
  floor: "the same buyers' statements as CSV",
  toFloorMax,
  async run({ random, size, startHouse }) {
    const house = await startHouse()
    const { id } = await createSaleWithBids(house.api, size, random)
    await house.api.send(`/sales/${id}/close`, {})

    await house.waitUntilIdle()
    const cost = await runReport(house, size, 'buyers', '--format', format, '--issuer', 'Casa Martillo')
    const floor = await runReport(house, size, 'buyers', '--format', 'csv')
    const { peakBytes, serverCpuMs } = cost
    return { ms: addServerCpu(cost), floorMs: addServerCpu(floor), serverCpuMs, peakBytes }
  },
})

export const workbookReport: Job = defineStatements('workbook-report', 'xlsx', 2)
/** It also lays out a page for each buyer. */
export const pdfReport: Job = defineStatements('pdf-report', 'pdf', 5)
