/**
 * Pages made of results: a chapter and a picture for each.
 *
 * Invariant: it says of every figure which command printed it, when, and on which machine.
 */
import type { Origin } from '../report.ts'
import { type Chapter, chapters } from './chapters.ts'
import { experimentChapters } from './experiments.ts'
import { svgOf } from './picture.ts'
import type { Result } from './results.ts'

export interface Page {
  readonly markdown: string
  /** By file name, in the folder of pictures. */
  readonly pictures: ReadonlyMap<string, string>
  /** Benches with results, and without a chapter on any page. */
  readonly leftOut: readonly string[]
}

/** What a page is made of, beside results. */
export interface PageKind {
  /** The folder below docs/ that holds the page. */
  readonly section: string
  /** Names the page and the folder of pictures beside it. */
  readonly name: string
  readonly head: string
  readonly chapters: typeof chapters
}

const performanceHead = `# Performance

\`npm run tool -- bench:report\` makes this page of the result files in \`bench/results/\`: every figure was printed by the command that
stands with it. House, load and whatever is measured beside it shared the machine, so figures hold as proportions.
The machines differ in speed, so compare figures within a section, not between sections.
`

const experimentsHead = `# Experiments

How many consumers do confirmations need, and what do more servers bring to an exchange? \`npm run --silent tool -- experiments NAME\`
measures it and makes this page of its result files. House, load and queue shared the machine, so figures hold as proportions.
`

export const pages: readonly PageKind[] = [
  { section: 'reference', name: 'performance', head: performanceHead, chapters },
  { section: 'internals', name: 'experiments', head: experimentsHead, chapters: experimentChapters },
]

export function pageOf(results: readonly Result[], { chapters, head, name: folder }: PageKind): Page {
  const pictures = new Map<string, string>()
  const texts = Object.entries(chapters).flatMap(([bench, write]) => {
    const result = results.find((one) => one.bench === bench)
    if (result === undefined) return []
    const chapter = write(result)
    pictures.set(`${bench}.svg`, svgOf(chapter.picture))
    return [textOf(chapter, result, `${folder}/${bench}.svg`)]
  })
  const all = pages.flatMap((page) => Object.keys(page.chapters))
  const leftOut = results.map(({ bench }) => bench).filter((bench) => !all.includes(bench))
  return { markdown: [head, ...texts].join('\n'), pictures, leftOut }
}

function textOf(
  { title, measured, picture, heads, rows, limits }: Chapter,
  origin: Origin,
  path: string,
): string {
  const lines = [heads, heads.map(() => '---'), ...rows.map((row) => row.map(cellOf))]
  const table = lines.map((cells) => `| ${cells.join(' | ')} |`).join('\n')
  const list = limits.map((text) => `* ${text}\n`).join('')
  return `## ${title}

${measured}

![${picture.title}](${path})

${table}
${list === '' ? '' : `\n${list}`}
${originOf(origin)}
`
}

const cellOf = (cell: string | number | null): string => (cell ?? '–').toLocaleString('en')

function originOf(origin: Origin): string {
  const { command, measuredAt, revision, nodeVersion, cpuCount, cpuModel, memoryBytes } = origin
  const gibi = Math.round(memoryBytes / 2 ** 30)
  return `\`${command}\`, ${measuredAt.slice(0, 10)}, sources ${revision}: Node ${nodeVersion.slice(1)}, ${cpuCount} × ${cpuModel}, ${gibi} GiB.`
}
