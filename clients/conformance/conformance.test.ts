/** Runs every scenario, and the golden frames, against each SDK in this repository. */
import { spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { goldenFrames } from '../../tests/support/golden-frames.ts'
import { hasTool } from '../../tests/support/processes.ts'
import { Driver } from './driver.ts'
import { scenarios } from './scenarios.ts'
import { ScriptedHouse } from './scripted-house.ts'

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url))

/**
 * Finds a system Python that has the client's packages, or else installs them in a temporary virtual
 * environment.
 */
function pythonWithSockets(): string | undefined {
  const has = (one: string): boolean => spawnSync(one, ['-c', 'import urllib3, websockets']).status === 0
  const found = ['python3', '/usr/bin/python3'].find(has)
  if (found !== undefined) return found
  const quiet = { stdio: 'ignore', timeout: 120_000 } as const
  const isMade = spawnSync('python3', ['-m', 'venv', folder], quiet).status === 0
  const own = join(folder, 'bin', 'python')
  const install = ['-m', 'pip', 'install', '-q', 'urllib3', 'websockets']
  return isMade && spawnSync(own, install, quiet).status === 0 ? own : undefined
}

const folder = mkdtempSync(join(tmpdir(), 'martillo-python-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))
const python = pythonWithSockets()
const hasPython = hasTool('Python with urllib3 and websockets', python ?? 'python3', [
  '-c',
  'import urllib3, websockets',
])
if (!hasPython)
  console.log('clients/python LEFT OUT: Python 3.10 with urllib3 and websockets, or PyPI, is missing')

const sdks = [
  {
    name: 'clients/core',
    command: [process.execPath, pathOf('../../node_modules/tsx/dist/cli.mjs'), pathOf('core-driver.ts')],
    isHere: true,
  },
  {
    name: 'clients/python',
    command: [python ?? '', pathOf('../python/conformance_driver.py')],
    isHere: hasPython,
  },
]

const amounts = [
  ['12.50', 'EUR', 1250],
  ['0.1', 'EUR', 10],
  ['1200', 'JPY', 1200],
  ['12.505', 'EUR', null],
  ['1,000', 'EUR', null],
  ['12.5', 'JPY', null],
  ['90071992547409.92', 'EUR', null],
  ['-1', 'EUR', null],
] as const

const played = scenarios.map(({ play, title }) => [title, play] as const)

describe('CLIENT31 every client passes the suite', () => {
  describe.each(sdks)('$name', ({ command, isHere }) => {
    let driver: Driver
    beforeAll(() => {
      if (isHere) driver = new Driver(command)
    })
    afterAll(() => driver?.end())

    test.runIf(isHere).each(played)('%s', async (_title, play) => {
      await driver.reset()
      const house = await ScriptedHouse.open()
      try {
        await play(house, driver)
      } finally {
        house.close()
      }
    })

    test.runIf(isHere)('CLIENT31 it reads every golden frame of a house', async () => {
      await driver.reset()
      for (const { text } of goldenFrames('server')) {
        driver.tell({ do: 'decode', text })
        expect((await driver.hear('decoded')).frame).toEqual(JSON.parse(text))
      }
    })

    test.runIf(isHere)('CLIENT15 it reads amounts exactly, or refuses them', async () => {
      await driver.reset()
      for (const [text, currency, minor] of amounts) {
        driver.tell({ do: 'amount', text, currency })
        expect([text, (await driver.hear('amount')).minor]).toEqual([text, minor])
      }
    })
  })
})
