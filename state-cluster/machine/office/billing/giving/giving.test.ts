import { expect, it } from 'vitest'
import { amountMax } from '../../../../../protocol/money.ts'
import { doubleTapMs } from '../../../../../protocol/office/billing/giving-terms.ts'
import { noCharges } from '../../../../../protocol/sales/charges.ts'
import { GivingRoom, idOf } from '../../../testing/giving.ts'
import { lot, saleId, standard } from '../../../testing/room.ts'
import { findDebt } from '../debts.ts'
import { givingReads } from './reads.ts'

const charges = {
  premium: [{ from: 0, basisPoints: 2_000 }],
  taxBasisPoints: 1_000,
  taxOn: 'both',
  feePerLot: 50,
} as const
const refused = (code: string, field?: string) => ({ ok: false, code, ...(field && { field }) })

function open(terms: object = { charges }) {
  const room = new GivingRoom(terms)
  room.enter('ann', 'bob')
  return room
}

it('GIVE1: only staff set up appeals and items, and what has pledges stays', () => {
  const room = open()
  expect(room.onBook('set_giving', { goal: 5 }, 'ann')).toEqual(refused('sale_not_found'))
  const appealId = room.addAppeal({ levels: [{ amount: 5 }, { amount: 50 }] })
  const id = idOf(room.setItem({ stock: 5 }))
  room.donate('ann', 5, { appealId })
  room.order('ann', id, 3)
  expect(room.onBook('remove_offering', { id: appealId })).toEqual(refused('state_changed', 'pledges'))
  expect(room.setItem({ id, stock: 2 })).toEqual(refused('state_changed', 'stock'))
  expect(room.setItem({ id: appealId })).toEqual(refused('terms_invalid', 'id'))
  room.setItem({ id, stock: 3, price: 900 })
  room.check()
  expect(room.giving()).toMatchObject({
    ordered: 1_500,
    appeals: [{ levels: [{ amount: 50 }, { amount: 5 }], raised: 5, pledges: 1 }],
    items: [{ price: 900, sold: 3 }],
  })
})

it('GIVE1: a draft can change its currency, and a deleted one leaves nothing to the next sale with its id', () => {
  const room = open()
  const draft = { saleId: 'draft' as typeof saleId, operator: false }
  const create = () =>
    room.ask({ type: 'create_sale', ...room.by('sam'), saleId: draft.saleId, terms: standard, isDraft: true })
  create()
  room.onBook('set_appeal', { title: 'Roof', levels: [], open: true }, 'sam', 'draft')
  expect(room.onBook('donate', { amount: 1, again: false }, 'ann', 'draft')).toEqual(
    refused('sale_not_found'),
  )
  expect(room.book('draft').hasHeader).toBe(false)
  room.ask({ type: 'remove_sale', ...room.by('sam'), ...draft })
  expect(create().ok).toBe(true)
  expect(room.giving('draft').appeals).toEqual([])
})

it('GIVE2: a donation bears no charges, and reaches the one invoice or else a further one', () => {
  const room = open()
  room.sell('1', 'ann')
  room.donate('ann', 2_500)
  room.donate('abe', 700, { paddle: 2 })
  expect(findDebt(room.state, room.book(), 'bob' as never)).toBeDefined()
  room.issue(['ann', 'bob'])
  room.donate('ann', 100)
  room.issue(['ann', 'bob'])
  expect(room.invoices().map(({ bidderId, total }) => [bidderId, total])).toEqual([
    ['ann', 1_370 + 2_500],
    ['bob', 700],
    ['ann', 100],
  ])
  expect(room.giving()).toMatchObject({ donated: 3_300, donors: 2 })
})

it('GIVE2: a giver needs an approved paddle, only staff name another, and a pledge fixes the currency', () => {
  const room = open()
  room.admit('eve', 'waiting')
  const appealId = room.addAppeal({ open: false })
  room.onBook('set_giving', { donations: false })
  expect([
    room.donate('zoe', 1),
    room.donate('eve', 1),
    room.donate('ann', 1, { paddle: 2 }),
    room.donate('ann', 1, { bidderId: 'bob' }),
    room.donate('sam', 1, { paddle: 9 }),
    room.donate('ann', 1),
    room.donate('ann', 1, { appealId }),
    room.donate('sam', amountMax, { paddle: 1 }),
  ]).toEqual([
    refused('not_admitted'),
    refused('not_admitted'),
    refused('not_the_seller'),
    refused('not_the_seller'),
    refused('not_admitted', 'paddle'),
    refused('state_changed', 'closed'),
    refused('state_changed', 'closed'),
    refused('amount_invalid'),
  ])
  expect(room.donate('sam', 1, { appealId, paddle: 1 }).ok).toBe(true)
  const edit = {
    type: 'edit_sale',
    ...room.by('sam'),
    operator: false,
    saleId,
    patch: { currency: 'EUR' },
  } as const
  expect(room.ask(edit)).toEqual(refused('terms_locked', 'currency'))
})

it('GIVE3: a retry, a double tap, and a paddle that two clerks saw count once', () => {
  const room = open()
  const appealId = room.addAppeal()
  const sent = { ...room.by('ann') }
  const first = room.donate('ann', 100, sent)
  expect(room.donate('ann', 100)).toEqual({ ...first, isRepeat: true })
  room.donate('sam', 500, { appealId, paddle: 2 })
  room.pass(doubleTapMs)
  expect(room.donate('ann', 100, sent)).toEqual(first)
  expect(room.donate('abe', 500, { appealId, paddle: 2 })).toMatchObject({ isRepeat: true })
  expect(room.giving().donated).toBe(600)
  room.donate('ann', 100)
  room.donate('abe', 500, { appealId, paddle: 2, again: true })
  expect(room.giving().donated).toBe(1_200)
})

it('GIVE4: an item bears tax but no premium, is never oversold, and returns to the stock', () => {
  const room = open()
  const itemId = idOf(room.setItem({ stock: 3, value: 100 }))
  const id = idOf(room.order('ann', itemId, 2))
  expect(room.order('bob', itemId, 2)).toEqual(refused('state_changed', 'stock'))
  expect(room.order('bob', itemId, 1, { price: 400 })).toEqual(refused('state_changed', 'price'))
  const invoice = room.invoice('ann')
  expect(invoice.lines).toMatchObject([
    { kind: 'item', quantity: 2, price: 1_000, premium: 0, fee: 0, tax: 100, value: 200 },
  ])
  room.pay(invoice, 1_100)
  expect(room.onBook('cancel_pledge', { id }, 'bob')).toEqual(refused('terms_invalid', 'id'))
  expect(room.onBook('cancel_pledge', { id }, 'ann')).toEqual(refused('state_changed', 'invoiced'))
  for (const _ of [1, 2]) expect(room.onBook('cancel_pledge', { id }).ok).toBe(true)
  expect(room.invoices()).toMatchObject([{ balance: -1_100, creditNotes: [{ total: 1_100 }] }])
  const again = idOf(room.order('bob', itemId, 3))
  room.credit(room.invoice('bob'), { lineIds: [again] })
  expect(room.giving()).toMatchObject({ ordered: 0, items: [{ sold: 0 }] })
})

it('GIVE5: pledges follow a merged paddle with their payment, and orders follow a tax exemption', () => {
  const room = open({ charges: { ...noCharges, taxBasisPoints: 1_000 } })
  const appealId = room.addAppeal()
  const itemId = idOf(room.setItem({ stock: 2 }))
  room.donate('ann', 100)
  room.donate('bob', 2_000, { appealId })
  room.pay(room.invoice('bob'), 2_000)
  room.order('bob', itemId, 2)
  for (const _ of [1, 2]) room.onBook('merge_paddles', { from: 2, into: 1, reason: 'Registered twice' })
  room.onBook('set_tax_exempt', { bidderId: 'ann', isExempt: true })
  expect(room.invoice('ann')).toMatchObject({ total: 3_100, balance: 1_100 })
  expect(room.giving()).toMatchObject({
    donors: 1,
    appeals: [{ raised: 2_000, pledges: 1 }],
    items: [{ sold: 2 }],
  })
  room.ask({ type: 'remove_sale', ...room.by('sam'), operator: false, saleId })
  const { pledges } = givingReads.pledges.run([room.group.source], { bookId: saleId, after: 0 })
  expect(pledges).toMatchObject(
    [100, 2_000, 1_000].map((total) => ({ total, paddle: 1, status: 'invoiced' })),
  )
})

it('GIVE6: progress is the same whatever the hidden amounts are', () => {
  const play = (secret: number) => {
    const room = open({})
    const lots = [
      {},
      { reserve: secret * 9 },
      { reserve: secret, hidesReserve: true },
      { format: 'sealed' },
      { opensAtMs: room.atMs + 9_000 },
    ]
    for (const [at, terms] of lots.entries()) {
      room.lot(String(at + 1), { openingBid: 100, ...terms } as never)
      if (at < 3 || secret > 5_000) room.accept('ann', at === 2 ? 100 : secret, 'max', lot(String(at + 1)))
    }
    room.lot('6', { title: 'Hamper', openingBid: 300 })
    room.sell('7', 'bob', 4_000)
    return givingReads.lotProgress.run([room.group.source], { bookId: saleId })
  }
  const withoutBids = [{ id: lot('6'), lot: '6', title: 'Hamper', openingBid: 300 }]
  expect([play(2_000), play(7_000)]).toEqual(
    [1, 2].map(() => expect.objectContaining({ bids: 4_200, lots: 7, withoutBids })),
  )
})
