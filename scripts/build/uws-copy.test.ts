import { hash } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { root } from '../../tests/support/processes.ts'
import { uwsCopy, writeUwsCopy } from './uws-copy.ts'

const modules = join(root, 'node_modules')
const originalFile = join(modules, uwsCopy.name, 'uws.node')
const createFolder = () => mkdtempDisposableSync(join(tmpdir(), 'martillo-uws-'))

test.runIf(existsSync(originalFile))('EDGE1 the copy differs in eight bytes, and the original stays', () => {
  using dist = createFolder()
  expect(writeUwsCopy(modules, dist.path)).toBe(true)

  const original = readFileSync(originalFile)
  const copy = readFileSync(join(dist.path, uwsCopy.file))
  expect(hash('sha256', original)).toBe(uwsCopy.originalSha256)
  expect(copy.length).toBe(original.length)
  expect(copy.filter((byte, at) => byte !== original[at])).toHaveLength(8)

  const page = readFileSync(join(root, 'docs/internals/dependencies.md'), 'utf8')
  expect(page).toContain(hash('sha256', copy))
})

test('EDGE1 another binary is refused, and a platform without the original gets no copy', () => {
  using dist = createFolder()
  using installed = createFolder()
  expect(writeUwsCopy(installed.path, dist.path)).toBe(false)

  mkdirSync(join(installed.path, uwsCopy.name), { recursive: true })
  writeFileSync(join(installed.path, uwsCopy.name, 'uws.node'), Buffer.alloc(600_000))
  expect(() => writeUwsCopy(installed.path, dist.path)).toThrow('is not the recorded binary')
  expect(readdirSync(dist.path)).toEqual([])
})
