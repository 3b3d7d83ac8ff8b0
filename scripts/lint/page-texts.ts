/**
 * Extracts every translatable text from the web sources, as a catalogue key with `{0}` for its first value.
 * Source: clients/web/base/text.ts.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseAst } from 'vite'

interface AstNode {
  readonly type?: string
  readonly [field: string]: unknown
}

const tags: readonly unknown[] = ['t', 'tGuests']

/** The texts of one source. */
export function textsOf(source: string, lang: 'ts' | 'tsx'): readonly string[] {
  const found: string[] = []
  const visit = (node: unknown): void => {
    if (typeof node !== 'object' || node === null) return
    if (Array.isArray(node)) {
      for (const one of node) visit(one)
      return
    }
    const { quasi, tag, type } = node as AstNode
    if (type === 'TaggedTemplateExpression' && tags.includes((tag as AstNode)['name'])) {
      const parts = (quasi as { readonly quasis: readonly { readonly value: { readonly cooked: string } }[] })
        .quasis
      found.push(
        parts.map(({ value }) => value.cooked).reduce((text, part, at) => `${text}{${at - 1}}${part}`),
      )
    }
    for (const value of Object.values(node)) visit(value)
  }
  visit(parseAst(source, { lang }))
  return found
}

/** Returns the distinct texts of all sources in a folder. */
export function pageTexts(folder: string): ReadonlySet<string> {
  const files = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  const sources = files.filter((name) => /\.tsx?$/.test(name) && !name.endsWith('.test.ts'))
  return new Set(
    sources.flatMap((name) =>
      textsOf(readFileSync(join(folder, name), 'utf8'), name.endsWith('x') ? 'tsx' : 'ts'),
    ),
  )
}
