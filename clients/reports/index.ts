/**
 * The entry point of the reports module, which exports a deployment's history as files. Other modules import
 * only this file.
 */

export {
  cutPeriod,
  formatCompactTime,
  lastPeriod,
  type NamedPeriod,
  namePeriod,
  parsePeriod,
  periodAt,
  type Unit,
} from './calendar.ts'
export { manifestSuffix } from './destinations/destination.ts'
export { prepareDownload } from './download.ts'
export { checkpointFault, faultOf, type Manifest, readManifest } from './manifest.ts'
export { people as namesSource } from './names.ts'
export { formats, reports, sources } from './registry.ts'
export { ReportError, type Terms } from './report.ts'
export { isOver, type ReadPage, settleMs } from './rows.ts'
export { fileNameOf, openDestination, type Plan, type Result, reproduce, runReport } from './run.ts'
export { readStoredZone, Schedule, scheduleTickMs } from './schedule.ts'
export { keyColumns } from './source.ts'
export { type Feed, SourceCache } from './source-cache.ts'
export type { House } from './writer.ts'
