import { expect, onTestFinished, test } from 'vitest'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb } from './testing/harness.ts'

test("amounts are in the house's currency, unless --currency names another", async () => {
  const house = await TestHouse.open()
  onTestFinished(() => house.close())
  const env = { MARTILLO_URL: house.server.url, MARTILLO_TOKEN: house.operatorToken }
  async function run(line: string): Promise<unknown> {
    const { code, stderr, stdout } = await startVerb([...line.split(' '), '--json'], env).ended
    expect(code, stderr).toBe(0)
    return JSON.parse(stdout)
  }
  await run('house configure --currency JPY')

  expect(await run('sale create --title Clocks --limit 500')).toMatchObject({ currency: 'JPY', limit: 500 })
  expect(await run('auction create --title Lamp')).toMatchObject({ currency: 'JPY', openingBid: 1 })
  expect(await run('auction create --title Lamp --opening 5 --currency EUR')).toMatchObject({
    currency: 'EUR',
    openingBid: 500,
  })
  const added = await run('consignor add --name Ann --commission 10% --minimum 500')
  expect(added).toMatchObject({ commission: { minimum: 500 } })
  expect(await run('consignor edit Ann --minimum 700')).toMatchObject({ commission: { minimum: 700 } })
})
