/**
 * Checks the published API documents against the code, against docs/reference/codes.md, and with standard
 * parsers.
 */
import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { Validator } from '@seriousme/openapi-schema-validator'
import { describe, expect, test } from 'vitest'
import { files, textAt } from './files.ts'
import { referencePages } from './reference-pages.ts'

const textOf = (path: string): string => textAt(`clients/web/public${path}`)

describe('the published documents', () => {
  test('HTTP30 are those that `npm run tool -- documents` makes of the code', async () => {
    for (const [path, text] of [...files('after the last change'), ...(await referencePages())]) {
      const isSame = textAt(path) === text
      expect(isSame, `${path} differs from the code: npm run tool -- documents`).toBe(true)
    }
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
    const page = readFileSync(new URL('../../docs/reference/codes.md', import.meta.url), 'utf8')
    const documents = textOf('/openapi.json') + textOf('/asyncapi.json')
    const codes = [...page.matchAll(/^\| `?([A-Za-z0-9_]+)`? \|/gm)].map(([, code]) => code as string)
    const missing = codes.filter((code) => code !== 'code' && !new RegExp(`\\b${code}\\b`).test(documents))
    expect(codes.length).toBeGreaterThan(100)
    expect(missing).toEqual([])
  })
})
