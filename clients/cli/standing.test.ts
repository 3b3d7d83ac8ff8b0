import { expect, it, onTestFinished } from 'vitest'
import { systemClock } from '../../lib/runtime/clock.ts'
import { TestHouse } from '../../server/testing/test-server.ts'
import { startVerb } from './testing/harness.ts'

it('every command tells a leader that the reserve is not met, until it is', async () => {
  const house = await TestHouse.open({ clock: systemClock })
  onTestFinished(() => house.close())
  const id = await house.createAuction({ openingBid: 1_000, reserve: 8_000, currency: 'USD' })
  const url = `${house.server.url.replace('http', 'ws')}/ws`
  const env = { MARTILLO_URL: url, MARTILLO_TOKEN: await house.tokenFor('ann', 'bidder') }
  const print = async (...argv: string[]) => (await startVerb(argv, env).ended).stdout

  expect(await print('bid', id, '$14')).toMatch(/in the lead at .*, reserve not met, your maximum is 14\.00/)
  expect(await print('bids')).toContain('in the lead, reserve not met')
  const watch = startVerb(['watch', id], env)
  await expect.poll(watch.stdout, { timeout: 20_000 }).toContain('in the lead, reserve not met')

  expect(await print('bid', id, '90')).toContain('in the lead at 80.00 USD, your maximum')
  await expect.poll(watch.stdout, { timeout: 20_000 }).toContain('you: in the lead at 80.00 USD\n')
  watch.interrupt()
  await watch.ended
})
