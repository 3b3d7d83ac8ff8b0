/** An auditor exports a sale with all its proofs (docs/guides/ledger.md). */
import type { Job } from './job.ts'
import { createSale, issueAuditorToken, placeBids, registerBidders } from './sales.ts'

const bidsPerLot = 200

export const auditExport: Job = {
  name: 'audit-export',
  unit: 'bids',
  usualSize: 20_000,
  measure: 'CPU of the command and the server',
  floor: 'the same bids as a CSV report',
  toFloorMax: 5,
  memoryGrowthMax: 2,
  async run({ random, size, startHouse }) {
    const house = await startHouse()
    const { api } = house
    const tokens = await registerBidders(api)
    const { id, lotIds } = await createSale(api, Math.ceil(size / bidsPerLot), tokens)
    await placeBids(api, { count: size, lotIds, random, tokens })
    // An auditor gets all secrets only of lots that have ended.
    for (const lotId of lotIds) await api.send(`/auctions/${lotId}/close`, {})
    const token = await issueAuditorToken(api)

    const common = ['--token', token, '--json']
    // What the server still does for the bids would otherwise count towards the floor.
    await house.waitUntilIdle()
    const report = await house.runCommand('reports', 'run', 'bids', '--so-far', '--format', 'csv', ...common)
    const audit = await house.runCommand('audit', id, '--export', 'sale.jsonl', ...common)

    const { rows } = JSON.parse(report.stdout) as { readonly rows: number }
    const { entries } = JSON.parse(audit.stdout) as { readonly entries: number }
    if (rows !== size || entries < size)
      throw new Error(`${size} bids gave ${rows} rows and ${entries} events`)
    const { cpuMs, peakBytes, serverCpuMs } = audit
    return { ms: cpuMs + serverCpuMs, floorMs: report.cpuMs + report.serverCpuMs, serverCpuMs, peakBytes }
  },
}
