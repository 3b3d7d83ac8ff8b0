/**
 * Where result files are, and where the pages that are made of them.
 *
 * Invariant: pages and their pictures come from these files alone; a test compares them.
 */
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type PageKind, pageOf, pages } from './page.ts'
import { type ResultFile, readResults } from './results.ts'

const results = fileURLToPath(new URL('../results', import.meta.url))
const docs = fileURLToPath(new URL('../../docs', import.meta.url))
export const pageFile = ({ section, name }: PageKind): string => join(docs, section, `${name}.md`)
/** For people, from the root. */
export const resultFolder = relative(join(docs, '..'), results)

/** All of them, in order of their names. */
export function readFolder(): readonly ResultFile[] {
  return readdirSync(results)
    .filter((name) => name.endsWith('.jsonl'))
    .sort()
    .map((name) => ({ name, text: readFileSync(join(results, name), 'utf8') }))
}

/** What a command printed: it takes the place of its earlier result. */
export function writeResult(name: string, line: string): void {
  writeFileSync(join(results, `${name}.jsonl`), `${line}\n`)
}

/** Makes every page that has a result. Returns the files, and the benches that are on none. */
export function writePages(): { readonly written: readonly string[]; readonly leftOut: readonly string[] } {
  const all = readResults(readFolder())
  const made = pages
    .filter(({ chapters }) => all.some(({ bench }) => Object.hasOwn(chapters, bench)))
    .map((kind) => ({ kind, page: pageOf(all, kind) }))
  for (const { kind, page } of made) writePage(kind, page)
  return {
    written: made.map(({ kind }) => pageFile(kind)),
    leftOut: made[0]?.page.leftOut ?? all.map(({ bench }) => bench),
  }
}

function writePage(kind: PageKind, { markdown, pictures }: ReturnType<typeof pageOf>): void {
  const folder = join(docs, kind.section, kind.name)
  rmSync(folder, { recursive: true, force: true })
  mkdirSync(folder)
  for (const [picture, svg] of pictures) writeFileSync(join(folder, picture), svg)
  writeFileSync(pageFile(kind), markdown)
}
