/**
 * What happened in a house, as files.
 *
 * Invariant: other rooms import this file alone.
 */
export {
  draw,
  faultOf,
  type Manifest,
  readManifest,
  sha256Of,
} from './drawing.ts'
export { csvField } from './formats/csv.ts'
export { formats, reports } from './registry.ts'
export type { Report, ReportFormat } from './report.ts'
export { type Period, type ReadPage, ReportError } from './rows.ts'
