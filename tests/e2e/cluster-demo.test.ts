/** The README's `martillo cluster --demo --chaos`, as far as its first kill. */
import { expect, onTestFinished, test } from 'vitest'
import { folderForTest } from '../support/backups.ts'
import { findFreeShift } from '../support/ports.ts'
import { collect, spawnMartillo, succeeded, until } from '../support/processes.ts'

test('the demo survives a kill, and its verdict finds every bid', async () => {
  const place = ['--port', '0', '--data', folderForTest(), `--shift=${await findFreeShift()}`]
  const command = spawnMartillo(['cluster', '--demo', '--chaos', '--json', ...place])
  onTestFinished(() => void command.kill('SIGKILL'))
  const output = collect(command)
  const findEvent = (name: string) =>
    output
      .stdout()
      .split('\n')
      .slice(0, -1)
      .map((line) => JSON.parse(line))
      .find(({ event }) => event === name)

  await until(
    'a killed process is back',
    () => findEvent('restarted') !== undefined || command.exitCode !== null,
    240_000,
  )
  command.kill('SIGINT')
  succeeded(await output.exit)

  expect(findEvent('died')).toMatchObject({ lost: 0 })
  expect(findEvent('verdict')).toMatchObject({ passed: true, lost: 0, wrong: 0 })
  expect(findEvent('verdict').acknowledged).toBeGreaterThan(0)
})
