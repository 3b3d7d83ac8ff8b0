/** The last half hour of a gala, with a slow sender that sometimes fails, and a minute without internet at the close. */
import { range } from 'es-toolkit'
import { expect, it } from 'vitest'
import { Random } from '../../../lib/runtime/random.ts'
import type { OutgoingText } from '../../../lib/texts/twilio.ts'
import { standard } from '../../../state-cluster/machine/testing/room.ts'
import { terms } from '../../../state-cluster/machine/testing/sale.ts'
import { SimulatedGala, stepMs } from './testing/simulated-gala.ts'

const minuteMs = 60_000
const closeMs = 30 * minuteMs
/** As long as a real id, because links count towards a text's segments. */
const saleId = 'hillschoolspringgala'
const guests = range(400).map((at) => ({ id: `guest-${at}`, number: `+1202555${1_000 + at}` }))

interface Lot {
  readonly id: string
  readonly title: string
  price: number
  leader?: string
  isClosed?: true
}

class Evening {
  readonly random = new Random(Number(process.env['TEST_SEED'] ?? 1))
  readonly gala = new SimulatedGala(this.random, (text) => this.#check(text))
  readonly lots: Lot[] = range(150).map((at) => ({
    id: `${saleId}:${at + 1}`,
    title: `Weekend basket ${at + 1}`,
    price: 5_000,
  }))
  readonly outbid: { readonly to: string; readonly lot: Lot; readonly atMs: number }[] = []
  readonly untrue: string[] = []
  closedAtMs = 0

  async open(): Promise<void> {
    const { gala } = this
    await gala.start()
    await gala.ask('create_sale', {
      saleId,
      listedAs: 'house',
      terms: { ...standard, title: 'Spring gala', mode: 'silent' },
    })
    for (const { id, title } of this.lots)
      await gala.ask('create_auction', {
        auctionId: id,
        terms: { ...terms, title, durationMs: 2 * closeMs },
      })
    for (const { id: buyerId, number } of guests) {
      await gala.ask('register_buyer', { buyerId, name: buyerId, interests: [], byStaff: true })
      await gala.ask('allow_texts', { buyerId, number, status: 'vouched' })
      await gala.ask('admit_bidder', { saleId, bidderId: buyerId, status: 'approved', operator: true })
      await gala.ask('queue_mail', { buyerId, kind: 'INVITATION', about: saleId })
    }
  }

  /** A third of the bids come in the last five minutes. */
  async play(): Promise<void> {
    const { gala, random } = this
    const bidTimes = range(1_500)
      .map((at) => closeMs - 1 - random.below(at % 5 === 0 ? 5 * minuteMs : closeMs))
      .sort((a, b) => b - a)
    for (let ms = 0; ms <= closeMs + 6 * minuteMs; ms += stepMs) {
      await gala.step()
      for (; (bidTimes.at(-1) ?? Number.POSITIVE_INFINITY) <= ms; bidTimes.pop()) await this.#bid()
      if (ms === closeMs) await this.#close()
      if (ms % (ms < 5 * minuteMs ? 2_000 : 15_000) === 0) gala.sendCode(random.pick(guests).number)
      gala.sender.isCutOff = ms >= closeMs && ms < closeMs + minuteMs
    }
  }

  wasTold(to: string | undefined, words: string, lot: Lot, sinceMs: number, withinMs: number): boolean {
    return this.gala.sender.arrived
      .filter(
        (text) => text.to === to && text.postedAtMs >= sinceMs && text.arrivedAtMs <= sinceMs + withinMs,
      )
      .some(({ body }) => body.includes(words) && body.includes(`(${lot.title})`))
  }

  async #bid(): Promise<void> {
    const lot = this.random.pick(this.lots)
    const { id, number } = this.random.pick(guests.filter((guest) => guest.number !== lot.leader))
    lot.price += 2_500
    await this.gala.ask('place_bid', { subject: id, auctionId: lot.id, amount: lot.price, kind: 'max' })
    if (lot.leader !== undefined) this.outbid.push({ to: lot.leader, lot, atMs: this.gala.clock.nowMs() })
    lot.leader = number
  }

  async #close(): Promise<void> {
    this.closedAtMs = this.gala.clock.nowMs()
    await Promise.all(
      this.lots.map(({ id }) => this.gala.ask('close_auction', { auctionId: id, operator: true })),
    )
    for (const lot of this.lots) lot.isClosed = true
  }

  #check({ body, to }: OutgoingText): void {
    for (const { isClosed, leader } of this.lots.filter(({ title }) => body.includes(`(${title})`))) {
      const isTrue = body.includes('You won') ? isClosed && leader === to : !isClosed && leader !== to
      if (!isTrue) this.untrue.push(`${to}: ${body}`)
    }
  }
}

it('SMS9, SMS10 with 400 guests and 1,500 bids, every text is true and in time', {
  timeout: 300_000,
}, async ({ annotate }) => {
  const evening = new Evening()
  await evening.open()
  await evening.play()
  const { closedAtMs, gala, lots, outbid, untrue } = evening
  const listArrived = (words: string) => gala.sender.arrived.filter(({ body }) => body.includes(words))

  expect(untrue).toEqual([])
  expect(
    lots.filter(
      (lot) => lot.leader && !evening.wasTold(lot.leader, 'You won', lot, closedAtMs, 5 * minuteMs),
    ),
  ).toEqual([])
  expect(new Set(listArrived('invited').map(({ to }) => to)).size).toBe(guests.length)

  const codeWaitsMs = listArrived('sign-in code').map(
    ({ arrivedAtMs, postedAtMs }) => arrivedAtMs - postedAtMs,
  )
  expect(codeWaitsMs.length).toBeGreaterThan(200)
  expect(Math.max(...codeWaitsMs)).toBeLessThanOrEqual(10_000)

  const told = outbid.filter(({ atMs, lot, to }) => evening.wasTold(to, 'outbid', lot, atMs, minuteMs))
  expect(told.length / outbid.length).toBeGreaterThan(0.9)
  await annotate(
    `Outbid and told within a minute: ${told.length} of ${outbid.length}. Slowest code: ${Math.round(Math.max(...codeWaitsMs))} ms.`,
  )
})
