/** Reads the result files, and writes the pages that are built from them. */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { replaceHeadlines } from './headlines.ts'
import { buildPages } from './page.ts'
import { svgOf } from './picture.ts'
import { type ResultFile, readResults } from './results.ts'

const results = join(import.meta.dirname, '../results')
const docs = join(import.meta.dirname, '../../docs')
const pictureFolder = join(docs, 'reference', 'performance')
export const pageFile: string = `${pictureFolder}.md`
export const experimentsFile: string = join(docs, 'reference', 'experiments.md')
export const readmeFile: string = join(docs, '..', 'README.md')

/** Reads all result files, sorted by name. */
export function readFolder(): readonly ResultFile[] {
  return readdirSync(results)
    .filter((name) => name.endsWith('.jsonl'))
    .sort()
    .map((name) => ({ name, text: readFileSync(join(results, name), 'utf8') }))
}

/** Writes the pages, their pictures and the README's figures. Returns the benchmarks that have no chapter. Throws if a required result is missing. */
export function writePages(): readonly string[] {
  const stored = readResults(readFolder())
  const { experiments, leftOut, missing, performance, pictures } = buildPages(stored)
  if (missing.length > 0)
    throw new Error(
      `These required results are missing from ${results}: ${missing.join(', ')}. See its README.`,
    )

  const readme = replaceHeadlines(readFileSync(readmeFile, 'utf8'), stored)
  const drawn = [...pictures].map(([name, picture]) => ({ name, svg: svgOf(picture) }))
  rmSync(pictureFolder, { recursive: true, force: true })
  mkdirSync(pictureFolder)
  for (const { name, svg } of drawn) writeFileSync(join(pictureFolder, name), svg)
  writeFileSync(pageFile, performance)
  writeFileSync(experimentsFile, experiments)
  writeFileSync(readmeFile, readme)
  return leftOut
}
