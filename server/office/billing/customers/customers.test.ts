import { afterAll, afterEach, beforeAll, expect, test, vi } from 'vitest'
import type { AuctionId } from '../../../../protocol/ids.ts'
import type {
  CustomerHistoryBody,
  CustomerTransferBody,
  DebtorsBody,
} from '../../../../protocol/office/billing/customers.ts'
import type { InvoiceBody } from '../../../../protocol/office/billing/invoices.ts'
import { ClusterError, type Command, reads } from '../../../../state-cluster/index.ts'
import { theServer } from '../../../engine/access/policy.ts'
import type { Call } from '../../../engine/http/route.ts'
import { CustomerHouse } from '../../../testing/customer-house.ts'
import { spyOnReads } from '../../../testing/spy-on-reads.ts'
import { readDebtors } from './debtors.ts'
import { createAgeCounter, type Item } from './positions.ts'

const office = new CustomerHouse()
let dealer = ''
beforeAll(async () => {
  await office.start()
  dealer = await office.addCustomer('Dealer')
}, 120_000)
afterAll(() => office.close())
afterEach(() => vi.restoreAllMocks())

const accountOf = (id: string): string => `/people/${id}/account`
const listOpen = async (id: string): Promise<number[]> =>
  (await office.readAccount(id)).items.map(({ amount }) => amount)
const readHistory = async (id: string) =>
  (await office.send<CustomerHistoryBody>(`${accountOf(id)}/history`)).entries
const setOff = (id: string, body = {}) => office.send<CustomerTransferBody>(`${accountOf(id)}/set-offs`, body)
const refuse = async (...request: Parameters<typeof office.ask>) =>
  (await office.ask(...request)).body['code']
const owing = (amount: number) => ({
  otherDebts: { status: 'owing', amounts: [{ currency: 'USD', amount }] },
})

/** A customer with proceeds of 900 in one group, and an invoice of 400 in the next. */
async function consignAndBuy(name: string) {
  const id = await office.addCustomer(name)
  return {
    id,
    sold: await office.holdSale([[dealer, 1_000, name]]),
    bought: await office.holdSale([[id, 400]]),
  }
}

function interceptCommands(before: (command: Command) => unknown): void {
  const { cluster } = office.house
  const propose = cluster.propose.bind(cluster)
  vi.spyOn(cluster, 'propose').mockImplementation(async (groupId, command) => {
    await before(command)
    return propose(groupId, command)
  })
}

test("CUSTOMER7: last week's debt shows on the paddle and at checkout, without amounts at the door", async () => {
  const id = await office.addCustomer('Ann')
  await office.holdSale([[id, 777]])
  const { path } = await office.holdSale([[id, 100]])
  const hire = async (job: string) => {
    await office.send(`${path}/staff/${job}`, { jobs: [job] }, { method: 'PUT' })
    return { token: await office.house.tokenFor(job, 'seller') }
  }
  expect(await office.send(`${path}/paddles`)).toMatchObject({ paddles: [owing(777)] })
  expect(await office.send(`${path}/checkout`, undefined, await hire('cashier'))).toMatchObject({
    buyers: [{ balance: 100, ...owing(777) }],
  })
  expect(await office.send(`${path}/paddles`, undefined, await hire('door'))).toMatchObject({
    paddles: [{ otherDebts: { status: 'owing', amounts: [] } }],
  })
})

test('CUSTOMER4, CUSTOMER6: an old transfer pays two sales with too much, counts once, and bounces as a whole', async () => {
  const id = await office.addCustomer('Bob')
  const first = await office.holdSale([[id, 300]])
  await office.holdSale([[id, 500]], { isInvoiced: false })
  const path = `${accountOf(id)}/payments`
  const exact = { amount: 820, method: 'transfer', reference: 'BACS 7', receivedOn: '2025-03-06' }
  const payment = { ...exact, keepCredit: true }
  expect(await refuse(path, exact)).toBe('over_balance')
  expect(await refuse(path, { ...payment, receivedOn: '2999-01-01' })).toBe('field_invalid')
  expect(await refuse(path, { ...payment, owed: 300 })).toBe('balance_changed')
  const { transferId } = await office.send<CustomerTransferBody>(path, payment, { key: 'bob' })
  for (const key of ['bob', 'again'])
    expect(await office.send(path, payment, { key })).toMatchObject({ transferId, repeated: true })
  expect(await refuse(path, { ...payment, amount: 1 }, { key: 'bob' })).toBe('duplicate_request_differs')
  expect(await listOpen(id)).toEqual([-20])
  expect((await office.ask('/accounts-export?month=2025-03&format=journal')).text).toMatch(
    /money:transfer +3\.00.*money:transfer +5\.20/s,
  )

  await office.holdSale([[id, 100]])
  await setOff(id)
  expect(await listOpen(id)).toEqual([80])
  const invoice = await office.send<InvoiceBody>(`/invoices/${first.invoices[0]?.id}`)
  const why = { reason: 'Recalled', bounced: true }
  expect(await refuse(`/invoices/${invoice.id}/payments/${invoice.payments[0]?.id}/undo`, why)).toBe(
    'terms_invalid',
  )
  await office.send(`${accountOf(id)}/transfers/${transferId}/undo`, why)
  expect(await refuse(`${accountOf(id)}/transfers/${transferId}/undo`, why)).toBe('state_changed')
  expect(await listOpen(id)).toEqual([300, 500, 100])
  const kinds = (await readHistory(id)).slice(-4).map(({ kind }) => kind)
  expect(kinds.toSorted()).toEqual(['bounced', 'bounced', 'undone', 'undone'])
  expect((await readHistory(id)).at(-1)).toMatchObject({ balance: 900 })
})

test('CUSTOMER5: an account suggests only what its reader may record', async () => {
  const { bought, id } = await consignAndBuy('Sue')
  const later = await office.holdSale([[id, 700]], { isInvoiced: false })
  await office.send(`${later.path}/staff/till`, { jobs: ['cashier'] }, { method: 'PUT' })
  const readSuggestions = async (token?: string) => (await office.readAccount(id, token)).suggestions

  expect(await readSuggestions()).toMatchObject([
    {
      payment: 1_100,
      sales: [
        { bookId: bought.id, payment: 400 },
        { bookId: later.id, payment: 700 },
      ],
      setOff: { amount: 900, credit: 900, owedAfter: 200, creditAfter: 0 },
    },
  ])
  expect(await readSuggestions(await office.house.tokenFor('till', 'seller'))).toEqual([
    { currency: 'USD', payment: 700, sales: [expect.objectContaining({ bookId: later.id })] },
  ])
  expect(await readSuggestions(await office.house.tokenFor(id, 'bidder'))).toEqual([])
})

test.each([
  [1_200, { amount: 1_000, owedAfter: 350, creditAfter: 0 }],
  [400, { amount: 450, owedAfter: 0, creditAfter: 450 }],
])(
  'CUSTOMER5: beside a debt of %i and credit that its own sale needs, a set-off does what was suggested',
  async (debt, effect) => {
    const name = `Owes ${debt}`
    const id = await office.addCustomer(name)
    await office.holdSale([[dealer, 1_000, name]])
    await office.holdSale([[id, debt]])
    const { invoices, path } = await office.holdSale([[id, 300]])
    await office.send(`/invoices/${invoices[0]?.id}/payments`, { amount: 300, method: 'cash' })
    await office.send(`/invoices/${invoices[0]?.id}/credit-notes`, { amount: 100, reason: 'Chipped' })
    await office.send(`${path}/invoice-lines`, { bidderId: id, kind: 'shipping', amount: 150 })

    expect((await office.readAccount(id)).suggestions).toMatchObject([{ payment: debt + 50, setOff: effect }])
    expect(await setOff(id)).toMatchObject({
      amount: effect.amount,
      balances: [{ unmet: effect.owedAfter, credit: effect.creditAfter }],
    })
  },
)

test('CUSTOMER5, CUSTOMER9: a consignor who also buys gets the difference, from the till', async () => {
  const { bought, id, sold } = await consignAndBuy('Cleo')
  const statement = `${sold.path}/statements/${id}`
  expect(await office.send(statement)).toMatchObject(owing(400))
  const { transferId } = await setOff(id)
  await office.send(`${accountOf(id)}/transfers/${transferId}/undo`, { reason: 'A slip' })
  expect(await listOpen(id)).toEqual([-900, 400])
  await setOff(id)
  await office.send(`${statement}/payouts`, { amount: 500, method: 'cash' })
  expect(await listOpen(id)).toEqual([])
  const day = new Date((await readHistory(id)).at(-1)?.at ?? 0).toISOString().slice(0, 10)
  expect(await office.send(`${sold.path}/till?day=${day}`)).toMatchObject({ paidOut: 500, net: -500 })
  expect(await office.send(`${bought.path}/till?day=${day}`)).toMatchObject({ count: 0 })
  expect((await office.ask(`${accountOf(id)}/pdf`)).text).toMatch(/^%PDF/)
})

test('CUSTOMER5: a lot is returned after the payout, and the next proceeds make up for it', async () => {
  const id = await office.addCustomer('Di')
  const { invoices, path } = await office.holdSale([[dealer, 1_000, 'Di']])
  await office.send(`${path}/statements/${id}/payouts`, { amount: 900, method: 'transfer' })
  await office.send(`/purchases/${invoices[0]?.lines[0]?.id}/void`, { reason: 'Returned' })
  const next = await office.holdSale([[dealer, 3_000, 'Di']])
  expect(await office.send(`${next.path}/statements`)).toMatchObject({ statements: [owing(900)] })
  await setOff(id)
  expect(await listOpen(id)).toEqual([-1_800])
})

test('BACKUP12: the clearing account shows a set-off that lacks a leg, until that is undone', async () => {
  const { id, sold } = await consignAndBuy('Gil')
  const { transferId } = await setOff(id)
  expect(await office.send('/clearing-account')).toEqual({ balances: [], isSettled: true })
  const { cluster } = office.house
  const bookId = sold.path.split('/').at(-1) as AuctionId
  const undo = {
    type: 'undo_leg',
    bookId,
    transferId,
    leg: 0,
    by: 'operator',
    cause: 'mistake',
    reason: 'Lost',
  }
  await cluster.propose(cluster.groupOf(bookId), undo as unknown as Command)
  expect(await office.send('/clearing-account')).toEqual({
    balances: [{ currency: 'USD', amount: 400 }],
    isSettled: true,
  })
  await office.send(`${accountOf(id)}/transfers/${transferId}/undo`, { reason: 'A slip' })
  expect(await office.send('/clearing-account')).toMatchObject({ balances: [] })
})

test('CUSTOMER5: cashiers who spend one credit together spend it once', async () => {
  const { id } = await consignAndBuy('Eve')
  const answers = await Promise.all([1, 2, 3].map(() => office.ask(`${accountOf(id)}/set-offs`, {})))
  expect(answers.filter(({ status }) => status === 201)).toHaveLength(1)
  expect(await listOpen(id)).toEqual([-500])
})

test('CUSTOMER5: a set-off is taken back if part of its credit is paid out meanwhile', async () => {
  const { id } = await consignAndBuy('Fay')
  const { path } = await office.holdSale([
    [dealer, 1_000, 'Fay'],
    [id, 2_000],
  ])
  interceptCommands(
    (command) =>
      command.type === 'post_leg' &&
      command.leg === 1 &&
      office.ask(`${path}/statements/${id}/payouts`, { amount: 900, method: 'cash' }),
  )
  expect(await refuse(`${accountOf(id)}/set-offs`, {})).toBe('balance_changed')
  expect(await listOpen(id)).toEqual([-900, 400, 2_000])
})

test.each([
  ['between its legs', (command: Command) => command.type === 'post_leg' && command.leg === 1],
  ['before a leg is noted', (command: Command) => command.type === 'save_intent' && command.step === 1],
])('CUSTOMER5: a set-off that stops %s finishes after a restart', async (name, isLost) => {
  const { id } = await consignAndBuy(name)
  const retry = { key: name }
  interceptCommands((command) => isLost(command) && Promise.reject(new ClusterError('unavailable', 'down')))
  expect(await refuse(`${accountOf(id)}/set-offs`, {}, retry)).toBe('outcome_unknown')
  expect(await office.readAccount(id)).toMatchObject({
    pending: true,
    balances: [{ owed: 400, credit: 500 }],
  })
  expect(await refuse(`${accountOf(id)}/set-offs`, {})).toBe('state_changed')
  await office.restart()
  await expect.poll(() => listOpen(id), { timeout: 60_000 }).toEqual([-500])
  expect(await office.send(`${accountOf(id)}/set-offs`, {}, retry)).toMatchObject({
    amount: 400,
    repeated: true,
  })
})

test('CUSTOMER1: currencies stay apart', async () => {
  const id = await office.addCustomer('Gus')
  await office.holdSale([[dealer, 1_000, 'Gus']])
  for (const currency of ['EUR', 'JPY']) await office.holdSale([[id, 400]], { terms: { currency } })
  expect(await refuse(`${accountOf(id)}/payments`, { amount: 400, method: 'cash' })).toBe('terms_invalid')
  expect(await refuse(`${accountOf(id)}/set-offs`, { currency: 'EUR' })).toBe('over_balance')
  expect((await office.readAccount(id)).balances.map(({ balance }) => balance)).toEqual([400, 400, -900])
})

test('CUSTOMER1: a practice sale leaves no debt', async () => {
  const bidderId = await office.addCustomer('Gwen')
  const { path } = await office.holdSale([[bidderId, 300]])
  const { id } = await office.send(`${path}/copy`, { title: 'Rehearsal', practice: true })
  await office.ask(`/sales/${id}/publish`, {})
  await office.send(`/sales/${id}/paddles`, { bidderId, status: 'approved' })
  await office.send(`/sales/${id}/invoice-lines`, { bidderId, kind: 'shipping', amount: 50 })
  expect(await office.send(`/sales/${id}/invoices`, {})).toMatchObject({ issued: 1 })
  expect(await listOpen(bidderId)).toEqual([300])
  expect(await readHistory(bidderId)).toHaveLength(1)
})

test('CUSTOMER1: merged records have one account', async () => {
  const id = await office.addCustomer('Hal')
  const duplicateId = (await office.send('/people', { name: 'Harold' })).id
  await office.holdSale([[id, 300]])
  await office.holdSale([[duplicateId, 500]])
  await office.send(`/buyers/${id}/merge`, { duplicateId })
  expect(await office.readAccount(duplicateId)).toMatchObject({ personId: id, balances: [{ balance: 800 }] })
  const { debtors } = await office.send<DebtorsBody>('/debtors')
  expect(debtors.filter(({ name }) => name?.startsWith('Ha'))).toMatchObject([{ owed: 800 }])
  await office.send(`${accountOf(id)}/payments`, { amount: 800, method: 'cash' })
  expect(await listOpen(id)).toEqual([])
})

test('CUSTOMER3: a group that is down is never a balance of zero', async () => {
  const id = await office.addCustomer('Ida')
  const old = await office.holdSale([[id, 300]])
  const { path } = await office.holdSale([[id, 100]])
  const { cluster } = office.house
  const read = cluster.read.bind(cluster)
  spyOnReads(cluster).mockImplementation((kind, args) =>
    kind.code === reads.openPositions.code && Object(args).groupId === cluster.groupOf(old.id as AuctionId)
      ? Promise.reject(new ClusterError('unavailable', 'down'))
      : read(kind, args),
  )
  for (const wanted of [accountOf(id), '/debtors']) expect(await refuse(wanted)).toBe('unavailable')
  expect(await office.send(`${path}/checkout`)).toMatchObject({
    buyers: [{ otherDebts: { status: 'unknown' } }],
  })
})

test("CUSTOMER3: a seller sees nothing of another seller's customers, and a buyer only their own account", async () => {
  const { id } = await consignAndBuy('Jo')
  const token = await office.house.tokenFor('rival', 'seller')
  expect(await refuse(accountOf(id), undefined, { token })).toBe('not_found')
  const { path } = await office.holdSale([[id, 50]], { token })
  for (const wanted of [accountOf(id), `${accountOf(id)}/history`, '/debtors', `${path}/checkout`]) {
    const { text } = await office.ask(wanted, undefined, { token })
    expect(text).toContain('"balance":50')
    expect(text).not.toMatch(/:400\b|:-?900\b|otherDebts|Dealer|"Jo"/)
  }
  expect(await refuse(`${accountOf(id)}/set-offs`, {}, { token })).toBe('over_balance')
  const own = await office.house.tokenFor(id, 'bidder')
  expect((await office.readAccount(id, own)).balances).toMatchObject([{ balance: -450 }])
  expect(await refuse(accountOf(dealer), undefined, { token: own })).toBe('not_found')
})

test('CUSTOMER8: an invoice keeps its due date, and debts are listed by age', async () => {
  const dayMs = 86_400_000
  const id = await office.addCustomer('Kim')
  await office.send('/house', { paymentDays: 14 })
  const [invoice] = (await office.holdSale([[id, 300]])).invoices as [InvoiceBody]
  await office.send('/house', { paymentDays: 0 })
  await office.holdSale([[id, 500]])
  await office.holdSale([[id, 70]], { isInvoiced: false })
  expect(
    await office.send(`/invoices/${invoice.id}/reissue`, { reason: 'Company', name: 'Kim Ltd' }),
  ).toMatchObject({ dueAt: invoice.issuedAt + 14 * dayMs })
  const call = { cluster: office.house.cluster, identity: theServer } as unknown as Call
  const { debtors } = await readDebtors(call, Date.now() + 40 * dayMs)
  expect(debtors.find(({ name }) => name === 'Kim')?.byAge).toEqual([70, 300, 500, 0, 0])
  const due = { kind: 'invoice', amount: 1, atMs: Date.parse('2027-03-06T22:30Z') } as Item
  expect(['UTC', 'Europe/Madrid'].map((zone) => createAgeCounter(due.atMs + 3_600_000, zone)(due))).toEqual([
    0, 1,
  ])
})

test('INVOICE17: an invoice that uses up credit is mailed, also if the set-off that issued it is then refused', async () => {
  const id = await office.addCustomer('Ines')
  const { invoices, path } = await office.holdSale([[id, 300]])
  await office.send(`/invoices/${invoices[0]?.id}/payments`, {
    amount: 400,
    method: 'cash',
    keepCredit: true,
  })
  await office.send(`${path}/invoice-lines`, {
    bidderId: id,
    kind: 'donation',
    description: 'Gift',
    amount: 100,
  })
  const propose = vi.spyOn(office.house.cluster, 'propose')
  expect((await office.ask(`${accountOf(id)}/set-offs`, {})).status).toBe(409)
  expect(propose.mock.settledResults.map(({ value }) => value)).toContainEqual(
    expect.objectContaining({ invoices: [expect.objectContaining({ payerId: id, isMailed: true })] }),
  )
})
