/**
 * The registry of formats.
 *
 * Invariant: a format is one file in this folder and one line here. Heavy libraries are imported when they are used.
 */
export { csv, csvBom } from './csv.ts'
export { jsonLines } from './json-lines.ts'
export { parquet } from './parquet.ts'
export { pdf } from './pdf.ts'
export { xlsx } from './xlsx.ts'
