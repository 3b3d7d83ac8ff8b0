/** Runs every scenario, and the golden frames, against each SDK in this repository. */
import { fileURLToPath } from 'node:url'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { goldenFrames } from '../../tests/support/golden-frames.ts'
import { canRunPythonClient, python } from '../../tests/support/python.ts'
import { Driver } from './driver.ts'
import { scenarios } from './scenarios.ts'
import { ScriptedHouse } from './scripted-house.ts'

const pathOf = (path: string): string => fileURLToPath(new URL(path, import.meta.url))

const sdks = [
  {
    name: 'clients/core',
    command: [process.execPath, pathOf('core-driver.ts')],
    isHere: true,
  },
  {
    name: 'clients/python',
    command: [python, pathOf('../python/conformance_driver.py')],
    isHere: canRunPythonClient(),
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
