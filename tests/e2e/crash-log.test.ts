/** A server crashes, and its log file has the cause. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { folderForTest } from '../support/backups.ts'
import { startHouse } from '../support/processes.ts'

const bugs = [
  ['an exception', `throw new Error('an injected bug')`],
  ['a rejection', `Promise.reject(new Error('an injected bug'))`],
]

test.each(bugs)('LOG11 %s that ends a server is in its log file', async (_, bug) => {
  const folder = folderForTest()
  const preload = join(folder, 'bug.cjs')
  writeFileSync(preload, `process.on('SIGUSR2', () => { ${bug} })`)
  const dataDir = join(folder, 'data')
  const house = await startHouse({ dataDir, env: { NODE_OPTIONS: `--require ${preload}` } })
  await house.stop('SIGUSR2')

  const lines = readFileSync(join(dataDir, 'logs', 'house', 'lines.jsonl'), 'utf8')
    .trimEnd()
    .split('\n')
  expect(lines.map((line) => JSON.parse(line))).toContainEqual(
    expect.objectContaining({
      event: 'process_crashed',
      error: expect.objectContaining({ message: 'an injected bug' }),
    }),
  )
})
