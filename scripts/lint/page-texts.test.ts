import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { lotFields } from '../../clients/spreadsheets/catalogue/fields.ts'
import { spanish, tables } from '../../clients/web/base/all-spanish.ts'
import { factsOfFormat } from '../../protocol/auctions/formats.ts'
import { auditLines } from '../../protocol/operations/audit-lines.ts'
import { pageTexts, textsOf } from './page-texts.ts'

const said = pageTexts(join(import.meta.dirname, '../../clients/web'))
/** Texts that the page shows, and that are defined outside it. */
const shown = [
  ...auditLines.values(),
  ...Object.values(lotFields).flatMap(({ editor, label }) => (editor ? [label, editor.hint] : label)),
  ...['english', 'reverse', 'sealed', 'vickrey'].map((name) => factsOfFormat(name).words),
  ...['cluster-picture', 'member-problems'].flatMap((name) => [
    ...textsOf(readFileSync(new URL(`../../protocol/operating/${name}.ts`, import.meta.url), 'utf8'), 'ts'),
  ]),
]
const valuesIn = (text: string): readonly string[] => [...text.matchAll(/\{\d\}/g)].map(String).sort()

describe('CLIENT43 the page in Spanish', () => {
  it('has every text, and none that nobody says', () => {
    expect(said.size).toBeGreaterThan(500)
    const wanted = [...said, ...shown]
    expect(wanted.filter((text) => !Object.hasOwn(spanish, text))).toEqual([])
    expect(Object.keys(spanish).filter((text) => !wanted.includes(text))).toEqual([])
  })

  it('translates a text the same way in every table that has it', () => {
    const differing = Object.entries(tables).flatMap(([file, table]) =>
      Object.keys(table).flatMap((text) => (table[text] === spanish[text] ? [] : [`${file}: ${text}`])),
    )
    expect(differing).toEqual([])
  })

  it('has the same values in each text, and the same spaces around it', () => {
    const spacesOf = (text: string) => [text.startsWith(' '), text.endsWith(' ')]
    for (const [english, text] of Object.entries(spanish)) {
      expect(valuesIn(text), english).toEqual(valuesIn(english))
      expect(spacesOf(text), english).toEqual(spacesOf(english))
    }
  })
})
