/** The download size of the lot page, as `npm run tool -- web:size` measures it. */
import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'
import { builtMain, root } from '../support/processes.ts'

test('CLIENT42 the lot page comes with at most 100 kB, beside fonts and pictures', () => {
  builtMain()
  const args = ['scripts/web/web-size.ts']
  const { status, stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: 'utf8' })
  expect(status, stdout).toBe(0)
  expect(stdout).toMatch(/before a bid, at most 100 kB/)
})
