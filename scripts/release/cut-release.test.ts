import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, it } from 'vitest'
import { cutRelease } from './cut-release.ts'

let folder: string
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'martillo-cut-'))
  const project = { name: 'martillo', version: '0.1.0' }
  write('package.json', JSON.stringify(project))
  write('package-lock.json', JSON.stringify({ ...project, packages: { '': project, 'node_modules/x': {} } }))
  write('CHANGELOG.md', '# Changelog\n\n## Unreleased\n\n* New.\n')
})
afterEach(() => rmSync(folder, { recursive: true }))

const write = (file: string, text: string): void => writeFileSync(join(folder, file), text)
const read = (file: string): string => readFileSync(join(folder, file), 'utf8')

it('COMPAT12: a release gives package, lock and changelog its version, and leaves room for what comes next', () => {
  cutRelease(folder, '0.2.0', '2026-12-24')
  expect(JSON.parse(read('package.json'))).toEqual({ name: 'martillo', version: '0.2.0' })
  const { version, packages } = JSON.parse(read('package-lock.json'))
  expect([version, packages['']]).toEqual(['0.2.0', { name: 'martillo', version: '0.2.0' }])
  expect(read('CHANGELOG.md')).toBe('# Changelog\n\n## Unreleased\n\n## 0.2.0 (2026-12-24)\n\n* New.\n')
})

it('COMPAT12: a version is cut once, and nothing is written when it cannot be', () => {
  cutRelease(folder, '0.2.0', '2026-12-24')
  const before = read('package.json')
  expect(() => cutRelease(folder, '0.2.0', '2026-12-25')).toThrow('has 0.2.0 already')
  write('CHANGELOG.md', '# Changelog\n')
  expect(() => cutRelease(folder, '0.3.0', '2026-12-25')).toThrow('nothing that is unreleased')
  expect(read('package.json')).toBe(before)
})
