/** `martillo cluster --members`: three members join, survive the loss of a whole member, and start again from their folders. */
import { expect, test } from 'vitest'
import { folderForTest } from '../support/backups.ts'
import { findFreeShift } from '../support/ports.ts'
import { martillo, succeeded } from '../support/processes.ts'

test('the members pass under chaos, and keep their data for the next run', { timeout: 600_000 }, async () => {
  const place = ['--port', '0', '--data', folderForTest(), `--shift=${await findFreeShift()}`]
  async function run(...args: string[]): Promise<Record<string, unknown>[]> {
    const { stdout } = succeeded(await martillo(['cluster', '--members', '--json', ...place, ...args]))
    return stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line))
  }

  const events = await run('--chaos', '--seconds', '20')
  expect(events[0]).toMatchObject({
    processes: [{ name: 'member-1' }, { name: 'member-2' }, { name: 'member-3' }],
  })
  expect(events.find(({ event }) => event === 'died')).toMatchObject({
    role: 'leader',
    tookOver: [expect.stringMatching(/^member-\d$/)],
  })
  expect(events.at(-1)).toMatchObject({ event: 'verdict', passed: true, lost: 0, refusedAsLate: 0 })

  expect((await run('--seconds', '1')).at(-1)).toMatchObject({ event: 'verdict', passed: true, deaths: 0 })
})
