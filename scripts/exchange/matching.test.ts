/**
 * Recorded order flow with known answers (../shared/exchange), through the command that prints their hashes.
 *
 * The files are not part of the repository. Without them the test reports that it was left out, or fails with
 * `TEST_REQUIRE_SHARED=1`.
 */
import { spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { describe, expect, it } from 'vitest'

const root = fileURLToPath(new URL('../..', import.meta.url))
const shared = join(root, '../shared/exchange')
const isThere = existsSync(join(shared, 'hashes.txt'))

function matching(...args: readonly string[]): { status: number | null; out: string; err: string } {
  const { status, stderr, stdout } = spawnSync(
    process.execPath,
    [join(root, 'scripts/exchange/matching.ts'), ...args],
    { encoding: 'utf8' },
  )
  return { status, out: stdout, err: stderr }
}

describe('matching', () => {
  it('answers wrong usage with 2 and the help', () => {
    for (const args of [[], ['a', 'b'], ['--nonsense'], [join(root, 'package.json')], ['/nowhere.bin']]) {
      const { err, status } = matching(...args)
      expect(status).toBe(2)
      expect(err).toContain('Usage:')
    }
  })

  if (!isThere && process.env['TEST_REQUIRE_SHARED'] !== '1') {
    it.skip(`LEFT OUT: ${shared} is not there`, () => undefined)
    return
  }

  it('BOOK8: gives the known answer to each workload, through the whole machine', () => {
    for (const line of readFileSync(join(shared, 'hashes.txt'), 'utf8').trim().split('\n')) {
      const [hash, name] = line.split(/\s+/)
      const { err, out } = matching(join(shared, `orders_${name}.bin.xz`), '--apply')
      expect(out, `${name} ${err}`).toBe(`${hash}\n`)
    }
  })

  it('BOOK8: gives the known answer to each small case, through the book alone and through the machine', () => {
    const path = join(shared, 'edge-cases.jsonl')
    const cases = readFileSync(path, 'utf8').trim().split('\n')
    const known = cases.map((line) => JSON.parse(line) as { readonly name: string; readonly sha256: string })
    const answers = known.map(({ name, sha256 }) => `${sha256}  ${name}`)
    for (const how of [[], ['--apply']])
      expect(
        matching(path, ...how)
          .out.trim()
          .split('\n'),
      ).toEqual(answers)
  })
})
