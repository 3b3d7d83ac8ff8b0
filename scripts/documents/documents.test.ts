/**
 * Checks the published API documents against the code, against docs/reference/codes.md, and with standard
 * parsers.
 */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { Validator } from '@seriousme/openapi-schema-validator'
import { describe, expect, test } from 'vitest'
import { generateApiDocuments } from './api-documents.ts'
import { files } from './files.ts'
import { referencePages } from './reference-pages.ts'

const textAt = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')
const published = generateApiDocuments()
const textOf = (path: string): string => published.get(path) ?? ''

describe('the published documents', () => {
  test('HTTP30 are those that `npm run tool -- documents` makes of the code', async () => {
    for (const [path, text] of [...files('after the last change'), ...(await referencePages())]) {
      const isSame = textAt(path) === text
      expect(isSame, `${path} differs from the code: npm run tool -- documents`).toBe(true)
    }
  })

  test.each(['/openapi.json', '/asyncapi.json'])('HTTP30 the version of %s is a date', (path) => {
    expect(JSON.parse(textOf(path)).info.version).toMatch(/^\d{4}-\d\d-\d\d$/)
  })

  test('HTTP31 openapi.json is OpenAPI 3.1', async () => {
    const validator = new Validator()
    const { errors, valid } = await validator.validate(JSON.parse(textOf('/openapi.json')))
    expect({ valid, errors, version: validator.version }).toEqual({ valid: true, version: '3.1' })
  })

  test('HTTP31 asyncapi.json is AsyncAPI 3', async () => {
    // The parser is CommonJS, and its named exports are missing when it is loaded with `import`.
    const { Parser } = createRequire(import.meta.url)('@asyncapi/parser') as typeof import('@asyncapi/parser')
    const { diagnostics, document } = await new Parser().parse(textOf('/asyncapi.json'))
    expect(diagnostics.filter(({ severity }) => severity < 2)).toEqual([])
    expect(document?.version()).toBe('3.0.0')
  })

  test('HTTP31 have every code of docs/reference/codes.md', () => {
    const page = textAt('docs/reference/codes.md')
    const documents = textOf('/openapi.json') + textOf('/asyncapi.json')
    const codes = [...page.matchAll(/^\| `?([A-Za-z0-9_]+)`? \|/gm)].map(([, code]) => code as string)
    const missing = codes.filter((code) => code !== 'code' && !new RegExp(`\\b${code}\\b`).test(documents))
    expect(codes.length).toBeGreaterThan(100)
    expect(missing).toEqual([])
  })
})
