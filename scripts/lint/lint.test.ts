/**
 * Checks that the lint rules in biome.json still fire, by linting code that breaks them.
 *
 * All samples are written to one temporary folder with the repository's biome.json, and linted in one run.
 * Source: docs/internals/style.md.
 */
import { spawnSync } from 'node:child_process'
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { beforeAll, expect, it } from 'vitest'

const root = fileURLToPath(new URL('../..', import.meta.url))
const readText = (path: string): string => readFileSync(join(root, path), 'utf8')

const config = JSON.parse(readText('biome.json')) as {
  overrides: {
    includes: string[]
    linter?: { rules?: { complexity?: { noExcessiveLinesPerFunction?: string } } }
  }[]
}

/** Files that may still have a longer function. */
const exceptions = config.overrides
  .filter(({ linter }) => linter?.rules?.complexity?.noExcessiveLinesPerFunction === 'off')
  .flatMap(({ includes }) => includes)
  .filter((path) => !path.startsWith('**'))

const impure = [
  'Date.now()',
  'new Date()',
  'Math.random()',
  'performance.now()',
  "'a'.localeCompare('b')",
  'new Intl.NumberFormat()',
]

function functionOf(lines: number): string {
  const body = Array.from({ length: lines - 2 }, (_, line) => `  sum += ${line}\n`).join('')
  return `export function long(sum: number): number {\n${body}}\n`
}

const copyOf = (path: string): string => `lib/runtime/listed-${path.replaceAll('/', '-')}`
const floating = 'async function late(): Promise<void> {}\nexport function start(): void {\n  late()\n}\n'

const byPath = [
  "app.http.get<Body>('/sales')",
  "target.http(token).send('POST', path)",
  "this.#http.call('POST', path)",
  "http.text('/metrics')",
]
const typed = [
  'apiOf(http).listSales()',
  'http.registerBuyer(body)',
  "http.bytes(buildPath('/tax-report/file', {}))",
  "params.get('id')",
]

const unawaited = [
  'fc.assert(property)',
  'fc.assert(property, { numRuns: 10 })',
  'void fc.assert(property)',
  'const values = fc.sample(fc.nat(), 3)',
  'cases.forEach((property) => fc.assert(property))',
  'await run(() => { fc.assert(property) })',
]
const awaited = [
  'await fc.assert(property, { numRuns: 10 })',
  'const values = await fc.sample(fc.nat(), 3)',
  'const property = fc.property(fc.nat(), (count) => count >= 0)',
]
const otherImports = ["import { assert } from 'fast-check'", "import * as check from 'fast-check'"]

const plants: Readonly<Record<string, string>> = {
  'lib/runtime/long.ts': functionOf(90),
  'lib/runtime/short.ts': functionOf(80),
  'lib/runtime/long.test.ts': functionOf(90),
  ...Object.fromEntries(exceptions.map((path) => [copyOf(path), readText(path)])),
  ...Object.fromEntries(
    impure.flatMap((expression, at) => [
      [`state-cluster/machine/impure-${at}.ts`, `export const taken = ${expression}\n`],
      [`lib/runtime/impure-${at}.ts`, `export const taken = ${expression}\n`],
    ]),
  ),
  ...Object.fromEntries(
    [...byPath, ...typed].map((call, at) => [
      `clients/web/call-${at}.ts`,
      `export class A { #http = 1; a = ${call} }\n`,
    ]),
  ),
  ...Object.fromEntries(
    [...unawaited, ...awaited, ...otherImports].map((statement, at) => [
      `lib/runtime/property-${at}.test.ts`,
      `import * as fc from 'fast-check'\n${statement}\n`,
    ]),
  ),
  'state-cluster/storage/other.ts': "import 'lmdb'\n",
  'state-cluster/storage/lmdb-store.ts': "import 'lmdb'\n",
  'lib/runtime/circle.ts': "import './back.ts'\nexport const one = 1\n",
  'lib/runtime/back.ts': "import './circle.ts'\n",
  'lib/runtime/floating.ts': floating,
}

let findings: string[] = []

/** Whether the linter reported this reason for a sample file. */
const refused = (path: string, reason: string): boolean =>
  findings.some((line) => line.includes(`${path},`) && line.includes(reason))

beforeAll(() => {
  const folder = mkdtempSync(join(tmpdir(), 'martillo-lint-'))
  try {
    cpSync(join(root, 'scripts/lint'), join(folder, 'scripts/lint'), { recursive: true })
    writeFileSync(join(folder, 'biome.json'), JSON.stringify({ ...config, vcs: { enabled: false } }))
    for (const [path, source] of Object.entries(plants)) {
      mkdirSync(dirname(join(folder, path)), { recursive: true })
      writeFileSync(join(folder, path), source)
    }
    const biome = join(root, 'node_modules/.bin/biome')
    const args = ['lint', '--max-diagnostics=none', '--reporter=github', '.']
    const { stdout } = spawnSync(biome, args, { cwd: folder, encoding: 'utf8', maxBuffer: 1 << 28 })
    findings = stdout.split('\n')
  } finally {
    rmSync(folder, { recursive: true })
  }
})

it('a function of more than 80 lines is refused, one of 80 is not, and tests are free', () => {
  expect(refused('lib/runtime/long.ts', 'noExcessiveLinesPerFunction')).toBe(true)
  expect(refused('lib/runtime/short.ts', 'noExcessiveLinesPerFunction')).toBe(false)
  expect(refused('lib/runtime/long.test.ts', 'noExcessiveLinesPerFunction')).toBe(false)
})

it('an exception to the 80 lines leaves the list once its file needs none', () => {
  const stale = exceptions.filter((path) => !refused(copyOf(path), 'noExcessiveLinesPerFunction'))
  expect(stale).toEqual([])
})

it('a pure room takes no clock, random number or locale from its surroundings', () => {
  for (const [at, expression] of impure.entries()) {
    expect(refused(`state-cluster/machine/impure-${at}.ts`, 'This folder is pure'), expression).toBe(true)
    expect(refused(`lib/runtime/impure-${at}.ts`, 'This folder is pure'), expression).toBe(false)
  }
})

it('a native package is imported in its one file only', () => {
  expect(refused('state-cluster/storage/other.ts', 'Only one file imports')).toBe(true)
  expect(refused('state-cluster/storage/lmdb-store.ts', 'Only one file imports')).toBe(false)
})

it('the pages send no request by its path', () => {
  for (const [at, call] of [...byPath, ...typed].entries())
    expect(refused(`clients/web/call-${at}.ts`, 'Use apiOf'), call).toBe(byPath.includes(call))
})

it('a property is awaited, and fast-check has the name by which the linter knows it', () => {
  for (const [at, statement] of [...unawaited, ...awaited, ...otherImports].entries()) {
    const path = `lib/runtime/property-${at}.test.ts`
    expect(refused(path, 'Await this call'), statement).toBe(unawaited.includes(statement))
    expect(refused(path, 'Import fast-check as'), statement).toBe(otherImports.includes(statement))
  }
})

it('a floating promise and a circle of imports are refused', () => {
  expect(refused('lib/runtime/back.ts', 'noImportCycles')).toBe(true)
  expect(refused('lib/runtime/floating.ts', 'noFloatingPromises')).toBe(true)
})
