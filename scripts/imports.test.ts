/** Imports between modules point one way. Test files and `testing/` folders may import any module. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, it } from 'vitest'

const base = ['protocol', 'lib/runtime']
const node = ['state-cluster/machine', 'state-cluster/raft', 'state-cluster/storage', 'state-cluster']

/** What each module may import. A file belongs to the first row that contains it. */
const allowed: Record<string, readonly string[]> = {
  protocol: [],
  'lib/runtime': [],
  'lib/wire': ['lib/runtime'],
  'lib/mail': ['lib/runtime'],
  'lib/pdf': ['lib/runtime'],
  'lib/stripe': base,
  'state-cluster/machine': ['protocol', 'lib/wire/codec.ts'],
  'state-cluster/raft': [],
  'state-cluster/storage': [...base, 'state-cluster/raft'],
  'state-cluster': [...base, 'lib/wire', ...node],
  server: [
    ...base,
    'clients/core/amounts.ts',
    'clients/core/tables',
    'lib/mail',
    'lib/pdf',
    'lib/stripe',
    'state-cluster/index.ts',
  ],
  monitor: [...base, 'lib/wire', 'state-cluster/index.ts'],
  'services/notifier': [...base, 'lib/mail', 'lib/pdf/settings.ts'],
  'services/after-sale': [...base, 'lib/stripe'],
  'clients/core': ['protocol'],
  'clients/web': ['protocol', 'clients/core'],
  'clients/conformance': ['protocol', 'clients/core'],
  'clients/fix': [...base, 'clients/core'],
  'clients/reports': [...base, 'lib/pdf', 'clients/core/tables'],
  'clients/cli': [...base, 'lib/pdf/settings.ts', 'clients/core', 'clients/reports'],
  cmd: [
    ...base,
    'lib/wire',
    'lib/mail',
    'lib/stripe',
    'state-cluster/index.ts',
    'server/index.ts',
    'monitor/index.ts',
    'services',
    'clients/cli',
    'clients/fix',
  ],
}

const root = fileURLToPath(new URL('..', import.meta.url))
const isTest = (path: string) => /\.test\.ts$|contract\.ts$|\/testing\//.test(path)
const isIn = (path: string, part: string) => path === part || path.startsWith(`${part}/`)
const moduleOf = (path: string) => Object.keys(allowed).find((name) => isIn(path, name))

const sources = [...new Set(Object.keys(allowed).map((name) => name.split('/')[0] as string))]
  .flatMap((top) => readdirSync(join(root, top), { recursive: true }).map((path) => `${top}/${path}`))
  .filter((path) => /\.tsx?$/.test(path) && !isTest(path))

const importsOf = new Map(
  sources.map((file) => {
    const found = readFileSync(join(root, file), 'utf8').matchAll(/(?:from |import ?\(?)'(\.[^']+\.tsx?)'/g)
    return [file, [...found].map(([, path = '']) => posix.join(posix.dirname(file), path))]
  }),
)

function isAllowed(file: string, target: string) {
  const own = moduleOf(file)
  if (own === undefined || isTest(target)) return false
  return moduleOf(target) === own || allowed[own]?.some((part) => isIn(target, part))
}

it('every import follows the table', () => {
  expect(importsOf.get('server/engine/server.ts')).toContain('state-cluster/index.ts')
  expect(isAllowed('state-cluster/raft/log.ts', 'lib/runtime/clock.ts')).toBe(false)
  const wrong = [...importsOf].flatMap(([file, targets]) =>
    targets.filter((target) => !isAllowed(file, target)).map((target) => `${file} imports ${target}`),
  )
  expect(wrong).toEqual([])
})

// The linter finds other cycles, but ignores imports of types.
it('no files import each other in a cycle, not even for types', () => {
  const finished = new Set<string>()
  const visit = (file: string, path: readonly string[]) => {
    if (path.includes(file)) expect.fail([...path.slice(path.indexOf(file)), file].join(' → '))
    if (finished.has(file)) return
    for (const target of importsOf.get(file) ?? []) visit(target, [...path, file])
    finished.add(file)
  }
  for (const file of sources) visit(file, [])
  expect(finished.size).toBeGreaterThanOrEqual(sources.length)
})

it('no two folders of the server import each other', () => {
  const findFolder = (path: string) => /^server\/([^/]+)\//.exec(path)?.[1]
  const edges = [...importsOf].flatMap(([file, targets]) =>
    targets.map((target) => ({ file, target, from: findFolder(file), to: findFolder(target) })),
  )
  const between = edges.filter(({ from, to }) => from !== undefined && to !== undefined && from !== to)
  const pairs = new Set(between.map(({ from, to }) => `${from} ${to}`))
  expect(pairs).toContain('dispatch access')
  const mutual = between.filter(({ from, to }) => pairs.has(`${to} ${from}`))
  expect(mutual.map(({ file, target }) => `${file} imports ${target}`)).toEqual([])
})
