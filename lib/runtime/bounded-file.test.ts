import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, it } from 'vitest'
import { readBoundedFile, readBoundedLines } from './bounded-file.ts'

const folder = mkdtempSync(join(tmpdir(), 'martillo-bounded-'))
const file = join(folder, 'file')
afterAll(() => rmSync(folder, { recursive: true }))

async function readLines(text: string, lengthMax: number) {
  writeFileSync(file, text)
  return await Array.fromAsync(readBoundedLines(file, lengthMax))
}

it('reads a file up to its limit, and refuses one byte more', () => {
  writeFileSync(file, 'abcd')
  expect(readBoundedFile(file, 4).toString()).toBe('abcd')
  expect(() => readBoundedFile(file, 3)).toThrow('larger than 3 bytes')
})

it('stops reading a device that has no size and no end', () => {
  expect(() => readBoundedFile('/dev/zero', 100_000)).toThrow('larger than 100000 bytes')
})

it('reads lines whose characters and endings cross chunks', async () => {
  const long = '€'.repeat(100_000)
  expect(await readLines(`\uFEFFa\r\n\n${long}\r\nb`, 200_000)).toEqual(['a', '', long, 'b'])
})

it('names the line that is too long', async () => {
  await expect(readLines(`a\n${'b'.repeat(11)}\nc`, 10)).rejects.toThrow('line 2: longer than 10 characters')
})
