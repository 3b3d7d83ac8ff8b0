/** When lots close, in situations with exact times. A reader of docs/internals/fair-closes.md should arrive at the same answers. */
import { describe, expect, test } from 'vitest'
import type { Catalogue, ClosingNight } from './closing-night.ts'
import { loadSimulator } from './testing/load-simulator.ts'

const simulator = loadSimulator()

interface Situation extends Catalogue {
  readonly act: (night: ClosingNight) => Promise<void>
  /** When each lot gets its result. */
  readonly results: Readonly<Record<string, string>>
  /** The default allows for the network and the disks. News that waits for a heartbeat needs more. */
  readonly toleranceMs?: number
}

async function checkSituation({ act, results, toleranceMs = 400, ...catalogue }: Situation): Promise<void> {
  let resultsMs: Record<string, number> = {}
  const { violation } = await simulator.play({
    seed: 1,
    minutes: 1,
    async script(context, random) {
      const night = await simulator.ClosingNight.open(context, random, catalogue)
      await act(night)
      resultsMs = await night.awaitResults()
    },
  })

  expect(violation).toBeNull()
  expect(Object.keys(resultsMs)).toEqual(Object.keys(results))
  for (const [id, time] of Object.entries(results)) {
    const lateMs = (resultsMs[id] as number) - simulator.parseTime(time)
    expect(Math.abs(lateMs), `${id} closed ${lateMs} ms after ${time}`).toBeLessThanOrEqual(toleranceMs)
  }
}

describe('the timelines of the page', () => {
  const lots = { 'sale:1': '12:00:00' }

  test('FAIR1 a server dies', () =>
    checkSituation({
      lots,
      bidders: 6,
      async act(night) {
        await night.passUntil('11:59:52')
        night.kill('B')
      },
      results: { 'sale:1': '12:00:22' },
    }))

  test.each([
    ['a bid', true, '12:00:05.5'],
    ['no bid', false, '12:00:00.5'],
  ])('FAIR11 a slow server holds %s', (_, hasBid, result) =>
    checkSituation({
      lots,
      bidders: 6,
      async act(night) {
        await night.passUntil('11:59:58.9')
        night.delayCommands('B', '12:00:00.5')
        await night.passUntil('11:59:59')
        if (hasBid) night.bid('B')
      },
      results: { 'sale:1': result },
    }),
  )

  test('FAIR21 no bidder can reach us', () =>
    checkSituation({
      lots,
      bidders: 60,
      async act(night) {
        await night.passUntil('11:59:45')
        night.dropBidders()
        await night.passUntil('12:00:40')
        night.request('A', ['bidder'])
        await night.passUntil('12:00:50')
        night.connectBidders()
      },
      results: { 'sale:1': '12:01:20' },
      toleranceMs: 1_200,
    }))
})

describe('other situations', () => {
  test('FAIR19 a sale closes on time if too few bidders vanish', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00' },
      bidders: 15,
      async act(night) {
        await night.passUntil('19:59:40')
        night.dropBidders()
      },
      results: { 'sale:1': '20:00:00' },
    }))

  test('FAIR5 after a server dies, the next lot of the sale keeps its distance, and a later item its time', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00', 'sale:2': '20:00:20', item: '20:00:25' },
      bidders: 24,
      async act(night) {
        await night.passUntil('19:59:47')
        night.kill('A')
      },
      results: { 'sale:1': '20:00:17', 'sale:2': '20:00:37', item: '20:00:25' },
    }))

  test('FAIR11 a bid that a slow server held extends every lot that is about to close', () =>
    checkSituation({
      lots: { clock: '20:00:00', vase: '20:00:03', rug: '20:00:08' },
      bidders: 6,
      async act(night) {
        await night.passUntil('19:59:58.7')
        night.delayCommands('B', '20:00:00.2')
        await night.passUntil('19:59:58.8')
        night.bid('B')
      },
      results: { clock: '20:00:05.2', vase: '20:00:05.2', rug: '20:00:08' },
    }))

  test.each([
    ['gives the recovery time once it ends', '20:01:30', '20:02:03.5', 1_000],
    ['uses up the allowance for waits', '20:10:30', '20:10:00', 400],
  ])('FAIR10, FAIR14 a flood %s', (_, until, result, toleranceMs) =>
    checkSituation({
      lots: { 'sale:1': '20:00:00' },
      bidders: 30,
      async act(night) {
        await night.passUntil('19:59:15')
        await night.refuseBids('B', until)
      },
      results: { 'sale:1': result },
      toleranceMs,
    }),
  )

  test('FAIR21 after a loss 100 s before the close, staff do not end the wait, and the bidders do', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00' },
      bidders: 24,
      async act(night) {
        await night.passUntil('19:58:20')
        night.dropBidders()
        await night.passUntil('20:01:00')
        night.request('A', ['operator'])
        await night.passUntil('20:03:10')
        night.connectBidders()
      },
      results: { 'sale:1': '20:03:40' },
      toleranceMs: 1_200,
    }))

  test('FAIR16 a bidder who stayed connected ends the wait, and only the sale waits for the others', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00', item: '20:00:10' },
      bidders: 24,
      async act(night) {
        await night.passUntil('19:58:20')
        night.dropAllBiddersButOne()
        await night.passUntil('20:00:30')
      },
      results: { 'sale:1': '20:00:56', item: '20:00:10' },
      toleranceMs: 1_500,
    }))

  test('FAIR17 a room that vanishes over two minutes before the close is not noticed', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00' },
      bidders: 24,
      async act(night) {
        await night.passUntil('19:57:55')
        night.dropBidders()
      },
      results: { 'sale:1': '20:00:00' },
    }))

  test('FAIR23 if no bidder returns, a lot of a sale moves by a day, and a brief item closes', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00', item: '20:02:00' },
      bidders: 24,
      async act(night) {
        await night.passUntil('19:59:20')
        night.dropBidders()
        await night.passUntil('20:10:00')
        await night.skipNight()
      },
      results: { 'sale:1': '20:09:20 +1', item: '20:09:20' },
      toleranceMs: 1_200,
    }))

  test('FAIR16 lots close one recovery time after half of the lost bidders are connected', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00' },
      bidders: 24,
      async act(night) {
        await night.passUntil('19:58:50')
        night.dropBidders()
        await night.passUntil('19:59:00')
        night.connectBidders(11)
        await night.passUntil('20:00:30')
        night.connectBidders(12)
      },
      results: { 'sale:1': '20:01:00' },
      toleranceMs: 1_200,
    }))

  test('OUTAGE10 a lot gets back the time for which every server was down', () =>
    checkSituation({
      lots: { 'sale:1': '20:00:00' },
      bidders: 6,
      async act(night) {
        await night.passUntil('19:58:50')
        night.kill('A', 'B', 'C')
        await night.passUntil('20:01:10')
        night.start('A', 'B', 'C')
      },
      results: { 'sale:1': '20:02:20' },
      toleranceMs: 1_500,
    }))
})
