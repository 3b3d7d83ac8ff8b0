import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'

const web = new URL('../../clients/web/', import.meta.url)

/** The lines of the pages' sources that match, each with its file. */
function findLines(pattern: RegExp): string[] {
  return readdirSync(web, { recursive: true, encoding: 'utf8' })
    .filter((file) => /(?<!\.test)\.tsx?$/.test(file))
    .flatMap((file) =>
      readFileSync(new URL(file, web), 'utf8')
        .split('\n')
        .filter((line) => pattern.test(line))
        .map((line) => `${file}: ${line.trim()}`),
    )
}

const listFiles = (lines: readonly string[]): string[] =>
  [...new Set(lines.map((line) => line.slice(0, line.indexOf(':'))))].sort()

test('PAGE14: a control is disabled through `whyDisabled`, or only while it is busy', () => {
  const silent = findLines(/\b(disabled|readOnly)(=\{|: )/).filter((line) => !/whyDisabled|isBusy/.test(line))
  // Each of these has its reason beside it, or in its label or title.
  expect(listFiles(silent)).toEqual(['office/catalogue/lot-grid.tsx', 'office/catalogue/sale-fields.tsx'])
})

test('PAGE13: one function formats every date and time', () => {
  const formatters = findLines(
    /DateTimeFormat\((?!\))|toLocale(Date|Time)String|(date|time)Style|createDateFormat/,
  )
  expect(listFiles(formatters)).toEqual(['base/words.ts'])
})
