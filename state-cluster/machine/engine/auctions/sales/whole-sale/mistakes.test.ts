/** Plays each random sale twice: once as it should go, and once with mistakes that are then corrected. */
import * as fc from 'fast-check'
import { expect, it } from 'vitest'
import { limits } from '../../../../core/limits.ts'
import { invoicesOf } from '../../../../office/billing/invoices/invoice.ts'
import { lot } from '../../../../testing/room.ts'
import { startMs } from '../../../../testing/sale.ts'
import { buildRates, WholeSaleRoom } from '../../../../testing/whole-sale.ts'

const buyers = ['ann', 'bob', 'cy']
const numbers = ['1', '2', '3', '4']
/** Every task takes several steps. */
const small = { ...limits, movedLotsMax: 2, publishedLotsPerStep: 3 }

const rates = fc.tuple(fc.nat(30), fc.nat(25), fc.nat(500))
const plans = fc.record({
  right: rates,
  /** Added to the premium and fee, because too low a rate binds the sale. The wrong tax is any rate. */
  wrong: rates,
  /** The bid before which the rates are corrected. After the last one, they wait until invoices are paid. */
  noticedAt: fc.nat(24),
  bids: fc.array(
    fc.record({
      buyer: fc.constantFrom(...buyers),
      number: fc.constantFrom(...numbers),
      amount: fc.integer({ min: 1_000, max: 90_000 }),
      slip: fc.constantFrom('none', 'none', 'pause', 'close', 'invoice', 'rates'),
    }),
    { minLength: 4, maxLength: 12 },
  ),
  paid: fc.tuple(fc.nat(100), fc.nat(100), fc.nat(100)),
})
type Plan = typeof plans extends fc.Arbitrary<infer Value> ? Value : never

function play({ bids, noticedAt, paid, right, wrong }: Plan, hasMistakes: boolean) {
  let charges = hasMistakes
    ? buildRates(right[0] + wrong[0], wrong[1], right[2] + wrong[2])
    : buildRates(...right)
  const room = new WholeSaleRoom({ charges, closesAtMs: startMs + 3_600_000 }, small)
  const finish = (reply: { readonly ok: boolean }): void => {
    expect(reply).toMatchObject({ ok: true })
    room.finishTask()
  }
  function slipAndCorrect(slip: Plan['bids'][number]['slip']): void {
    if (slip === 'rates') for (const one of [buildRates(0), charges]) finish(room.edit({ charges: one }))
    if (slip === 'pause')
      for (const action of ['pause', 'resume'] as const) finish(room.pass(500).control(action))
    if (slip !== 'close' && slip !== 'invoice') return
    finish(room.control('close'))
    if (slip === 'invoice') room.issue(buyers)
    finish(room.control('reopen', { spanMs: 60_000, endedWithinMs: 1_000 }))
  }
  room.addScheduled(...numbers)
  room.enter(...buyers)
  for (const [at, { amount, buyer, number, slip }] of bids.entries()) {
    if (at === noticedAt) charges = buildRates(...right)
    finish(room.edit({ charges }))
    room.bid(buyer, amount, 'max', lot(number))
    if (hasMistakes) slipAndCorrect(slip)
  }
  finish(room.control('close'))
  for (const [at, buyer] of buyers.entries())
    if (paid[at] && room.paddle(buyer)?.won) finish(room.pay(room.invoice(buyer), paid[at]))
  if (hasMistakes) slipAndCorrect('rates')
  finish(room.edit({ charges: buildRates(...right) }))
  room.check()
  const balances: Record<string, number> = { ann: 0, bob: 0, cy: 0 }
  for (const { invoices, payerId } of invoicesOf(room.book()).accounts)
    balances[payerId] = invoices.reduce((sum, { balance }) => sum + balance, 0)
  const purchases = room
    .live()
    .map((one) => [one.lot, one.bidderId, one.price, one.premium, one.tax, one.fee].join())
  return { balances, purchases: purchases.sort(), won: buyers.map((buyer) => room.paddle(buyer)?.won) }
}

it('WHOLE3, WHOLE5, RATES2: corrected mistakes leave the same winners and balances as no mistakes', async () => {
  await fc.assert(
    fc.property(plans, (plan) => {
      expect(play(plan, true)).toEqual(play(plan, false))
    }),
    { numRuns: Number(process.env['MARTILLO_CASES'] ?? 40) },
  )
})
