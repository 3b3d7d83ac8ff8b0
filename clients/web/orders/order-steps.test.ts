import { describe, expect, it } from 'vitest'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { orderLine, orderTerms, stepsOf } from './order-steps.ts'

function orderIn(
  state: string,
  events: readonly string[],
  changes: Partial<SaleOrderBody> = {},
): SaleOrderBody {
  return {
    id: 'order',
    state,
    auctionId: 'clock',
    sellerId: 'bob',
    buyerId: 'ada',
    currency: 'EUR',
    hammerPrice: 1_000,
    premium: 250,
    tax: 0,
    fee: 0,
    total: 1_250,
    quantity: 1,
    path: events.map((event, at) => ({ event, from: 'somebody', at: at + 1 })),
    ...changes,
  }
}

const textOf = (order: SaleOrderBody): readonly string[] =>
  stepsOf(order).map(({ text, tone }) => `${tone}: ${text}`)

describe('AFTER14 the way of an order', () => {
  it.each([
    ['created', ['SaleMade'], ['done: Sold', 'now: Payment', 'next: Packing', 'next: Delivery']],
    [
      'prepared',
      ['SaleMade', 'PaymentTaken', 'OrderPrepared'],
      ['done: Sold', 'done: Paid', 'done: Packed', 'now: Delivery'],
    ],
    ['cancelled', ['SaleMade', 'PaymentRefused'], ['done: Sold', 'failed: Payment declined']],
    [
      'paid',
      ['SaleMade', 'PaymentTaken', 'SaleUndone'],
      ['done: Sold', 'done: Paid', 'failed: Sale cancelled', 'now: Return'],
    ],
    ['delivered', ['SaleMade', 'SomethingNewer'], ['done: Sold', 'done: SomethingNewer']],
    ['elsewhere', ['SaleMade'], ['done: Sold']],
  ])('in state %s has what happened, then what comes', (state, events, steps) => {
    expect(textOf(orderIn(state, events))).toEqual(steps)
  })

  it('is in the order in which things happened, not in which the orders heard of them', () => {
    const order = orderIn('cancelled', [], {
      path: [
        { event: 'PaymentRefunded', from: 'payments', at: 9 },
        { event: 'OrderUnprepared', from: 'distribution', at: 8 },
      ],
    })
    expect(textOf(order)).toEqual(['done: Returned to stock', 'done: Refunded'])
  })
})

describe('AFTER14 what is owed', () => {
  it.each(['created', 'prepared'])(
    'in state %s is what the books ask for, and is not guessed without them',
    (state) => {
      const order = orderIn(state, ['SaleMade'], { purchaseId: 'clock:p1', hold: 'unpaid' })
      const position = { toAsk: 800, toRefund: 0, writtenOff: 0, waiting: 0 }
      expect(orderLine({ ...order, position })).toMatchObject({
        title: 'Awaiting payment',
        text: expect.stringContaining('€8.00 is due'),
      })
      expect(new Map(orderTerms({ ...order, position })).get('Amount due')).toBe('€8.00')
      expect(new Map(orderTerms(order)).has('Amount due')).toBe(false)
    },
  )

  it.each([
    ['created', ['SaleMade'], '€12.50'],
    ['paid', ['SaleMade', 'PaymentTaken'], '€0.00'],
    ['cancelled', ['SaleMade', 'PaymentRefused'], '€0.00'],
  ])('in state %s is the total or nothing, for an order without a purchase', (state, events, owed) => {
    expect(new Map(orderTerms(orderIn(state, events))).get('Amount due')).toBe(owed)
  })

  it('an order that failed says why, and whether money came back', () => {
    const reason = 'no such address'
    expect(
      orderLine(orderIn('cancelled', ['SaleMade', 'PaymentTaken', 'DeliveryFailed'], { reason })),
    ).toEqual({
      tone: 'bad',
      title: 'Cancelled',
      text: 'Reason: no such address. The payment was refunded.',
    })
    expect(orderLine(orderIn('cancelled', ['SaleMade', 'PaymentRefused'])).text).toBe('No payment was taken.')
  })
})

describe('AFTER14 a lot that has not left', () => {
  it.each([
    ['staff', 'The organiser has put this lot on hold.'],
    ['disputed', 'The lot is on hold because a payment is disputed.'],
  ] as const)('gives the reason of its hold (%s), although another lot is unpaid', (hold, text) => {
    const position = { toAsk: 900, toRefund: 0, writtenOff: 0, waiting: 0 }
    const order = orderIn('paid', ['SaleMade', 'PaymentTaken'], { hold, due: 0, position })
    expect(orderLine(order)).toMatchObject({ title: 'On hold', text })
  })

  it('is on its way only while the carrier has it', () => {
    const packed = orderIn('prepared', [], { purchaseId: 'clock:p1', delivery: { method: 'shipping' } })
    expect(orderLine(packed).title).toBe('Awaiting delivery')
    expect(orderLine({ ...packed, withCarrier: true }).title).toBe('On its way')
  })
})
