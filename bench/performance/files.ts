/** Reads and writes the result files, and the performance page that is built from them. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { buildPage } from './page.ts'
import { svgOf } from './picture.ts'
import { type ResultFile, readResults } from './results.ts'

const results = fileURLToPath(new URL('../results', import.meta.url))
const docs = fileURLToPath(new URL('../../docs', import.meta.url))
const pictureFolder = join(docs, 'reference', 'performance')
export const pageFile: string = `${pictureFolder}.md`
/** The results folder relative to the project root, for messages. */
export const resultFolder = relative(join(docs, '..'), results)

/** Reads all result files, sorted by name. */
export function readFolder(): readonly ResultFile[] {
  return readdirSync(results)
    .filter((name) => name.endsWith('.jsonl'))
    .sort()
    .map((name) => ({ name, text: readFileSync(join(results, name), 'utf8') }))
}

/** Writes the page and its pictures, unless there are no results. Returns the benchmarks that have no chapter. */
export function writePage(): { readonly isWritten: boolean; readonly leftOut: readonly string[] } {
  const all = readResults(readFolder())
  const { leftOut, markdown, pictures } = buildPage(all)
  if (leftOut.length === all.length) return { isWritten: false, leftOut }

  const drawn = [...pictures].map(([name, picture]) => ({ name, svg: svgOf(picture) }))
  rmSync(pictureFolder, { recursive: true, force: true })
  mkdirSync(pictureFolder)
  for (const { name, svg } of drawn) writeFileSync(join(pictureFolder, name), svg)
  writeFileSync(pageFile, markdown)
  return { isWritten: true, leftOut }
}
