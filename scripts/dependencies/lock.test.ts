/**
 * The lock file decides what is installed: no dependency can move, and every package has a checksum, except those listed in
 * docs/internals/dependencies.md.
 */
import { createHash } from 'node:crypto'
import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import manifest from '../../package.json' with { type: 'json' }
import { outside } from '../../vite.server.config.ts'
import { findMovingDependencies } from './lock-ranges.mjs'

interface Entry {
  readonly name?: string
  readonly version: string
  readonly integrity?: string
  readonly link?: true
  readonly os?: readonly string[]
  readonly cpu?: readonly string[]
}

const read = (path: string): string => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8')
const { packages } = JSON.parse(read('package-lock.json')) as { readonly packages: Record<string, Entry> }
const page = read('docs/internals/dependencies.md')
const locked = Object.entries(packages).filter(([place, { link }]) => place !== '' && link !== true)
const nameOf = (place: string, { name }: Entry): string =>
  name ?? place.slice(place.lastIndexOf('node_modules/') + 'node_modules/'.length)

test('no new release of another package can break the lock file', () => {
  const { overrides } = JSON.parse(read('package.json'))
  expect(findMovingDependencies({ packages }, overrides)).toEqual([])
})

test('tags, git and URL dependencies are refused unless an override gives them a version', () => {
  const lockWith = (spec: string) => ({ packages: { 'node_modules/a': { dependencies: { b: spec } } } })
  for (const spec of [
    'latest',
    'npm:@c/d@next',
    'npm:c',
    'github:c/d',
    'c/d#main',
    'https://example.org/b.tgz',
  ]) {
    expect(findMovingDependencies(lockWith(spec)), spec).toEqual([expect.stringContaining(`b as "${spec}"`)])
    expect(findMovingDependencies(lockWith(spec), { b: 'latest' }), spec).toHaveLength(1)
    expect(findMovingDependencies(lockWith(spec), { b: '1.0.0' }), spec).toEqual([])
    expect(findMovingDependencies(lockWith(spec), { a: { b: '1.0.0' } }), spec).toEqual([])
    expect(findMovingDependencies(lockWith(spec), { other: { b: '1.0.0' } }), spec).toHaveLength(1)
  }
  for (const spec of ['1.0.0', '^1 || >=2.1', '*', '', 'npm:@c/d@^1.0.0'])
    expect(findMovingDependencies(lockWith(spec)), spec).toEqual([])
})

test('every locked package has a checksum, or is listed as one without', () => {
  expect(locked.length).toBeGreaterThan(300)
  for (const [place, { integrity }] of locked)
    if (integrity !== undefined) expect(integrity, place).toMatch(/^sha512-[A-Za-z0-9+/]{86}==$/)
  const without = locked.filter(([, { integrity }]) => integrity === undefined)
  const rows = [...page.matchAll(/^\| (`.+`) \| ([\d.]+) \| ([\d, ]+) \|$/gm)]
  const listed = rows.flatMap(([, platforms = '', version, nodes = '']) =>
    platforms
      .replaceAll('`', '')
      .split(', ')
      .flatMap((platform) => nodes.split(', ').map((node) => `@uwsjs/${platform}-${node}@${version}`)),
  )
  const found = new Set(without.map(([place, entry]) => `${nameOf(place, entry)}@${entry.version}`))
  expect([...found].sort()).toEqual(listed.sort())
  // All of them belong to uWebSockets.js, for which there is a fallback transport.
  for (const name of found) expect(name).toMatch(/^@uwsjs\//)
})

test('a package that the build bundles is not installed as well', () => {
  // The types of `martillo/client` refer to zod.
  const needed = [...outside, 'zod']
  const bundled = Object.keys(manifest.dependencies).filter((name) => !needed.includes(name))
  expect(bundled).toEqual(manifest.bundleDependencies)
})

test('every package of the four platforms has one, but for that carrier', () => {
  const platforms = [
    ['linux', 'x64'],
    ['linux', 'arm64'],
    ['darwin', 'arm64'],
    ['win32', 'x64'],
  ]
  for (const [os = '', cpu = ''] of platforms) {
    const own = locked.filter(
      ([, entry]) => entry.os?.includes(os) === true && entry.cpu?.includes(cpu) === true,
    )
    expect(own.length, `${os} ${cpu}`).toBeGreaterThan(3)
    for (const [place, entry] of own)
      if (!nameOf(place, entry).startsWith('@uwsjs/') || (os === 'linux' && cpu === 'x64'))
        expect(entry.integrity, place).toBeDefined()
  }
})

test('an installed uWebSockets.js has the hash that the page records', () => {
  const rows = [...page.matchAll(/^\| `(@uwsjs\/[\w-]+)` \| ([\d.]+) \| `([0-9a-f]{64})` \|$/gm)]
  expect(rows.map(([, , version]) => version)).toContain(manifest.dependencies['@uwsjs/core'])
  let compared = 0
  for (const [, name, version, hash] of rows) {
    const root = new URL(`../../node_modules/${name}/`, import.meta.url)
    if (!existsSync(new URL('uws.node', root))) continue
    const installed = JSON.parse(readFileSync(new URL('package.json', root), 'utf8')) as Entry
    if (installed.version !== version) continue
    expect(
      createHash('sha256')
        .update(readFileSync(new URL('uws.node', root)))
        .digest('hex'),
    ).toBe(hash)
    compared += 1
  }
  const isCarried = process.platform === 'linux' && process.arch === 'x64'
  if (isCarried && 'glibcVersionRuntime' in (process.report.getReport() as { header: object }).header)
    expect(compared).toBeGreaterThan(0)
})
