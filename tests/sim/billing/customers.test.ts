/** Ten random sales on three groups, whose customers buy, consign, pay and set off across them. MARTILLO_CASES sets the number of seeds. */
import { range } from 'es-toolkit'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { Random } from '../../../lib/runtime/random.ts'
import { CustomerHouse } from '../../../server/testing/customer-house.ts'
import { hasTool } from '../../support/processes.ts'
import type { Json } from './auditor.ts'
import { CustomerAuditor } from './customer-auditor.ts'
import { type Consignor, ExpectedBook, type Lot } from './expected.ts'

const reason = 'A slip'

class Season {
  readonly office = new CustomerHouse()
  readonly customers: Consignor[] = []
  readonly accepted = new Set<string>()
  readonly auditor = new CustomerAuditor(async (path) => {
    const { body, status, text } = await this.office.ask(path)
    expect(status, text).toBe(200)
    return text.startsWith('{') ? body : text
  })
  readonly #transfers: Json[] = []
  readonly #random: Random

  constructor(seed: number) {
    this.#random = new Random(seed)
  }

  async holdSale(): Promise<void> {
    const random = this.#random
    const currency = random.pick(['GBP', 'GBP', 'JPY'])
    const premium = [{ from: 0, basisPoints: random.pick([1_750, 2_500]) }]
    const charges = {
      premium,
      taxBasisPoints: random.pick([887.5, 2_000]),
      taxOn: 'premium',
      feePerLot: 35,
    } as const
    const sold = range(5).map(() => {
      const bidderId = random.pick(this.customers).id
      return {
        bidderId,
        price: 1_000 + random.below(9_000),
        consignor: random.pick(this.customers.filter(({ id }) => id !== bidderId)),
      }
    })
    const { id } = await this.office.holdSale(
      sold.map((one) => [one.bidderId, one.price, one.consignor.name]),
      { terms: { currency, charges }, isInvoiced: random.chance(0.7) },
    )
    const book = new ExpectedBook(id, 'operator', currency, charges)
    book.deals = sold.map(({ consignor, ...deal }, at) => ({
      ...deal,
      lot: { id: `${id}:${at + 1}`, consignor } as Lot,
    }))
    this.auditor.books.push(book)
  }

  /** Resolves with `undefined` if the request was refused. */
  async #try(act: string, path: string, request: object): Promise<Json> {
    const { body, status, text } = await this.office.ask(path, request)
    expect([200, 201, 404, 409, 422], `${act}: ${text}`).toContain(status)
    if (status >= 300) return undefined
    this.accepted.add(act)
    return body
  }

  playOne(): Promise<unknown> {
    const random = this.#random
    const { books, payments } = this.auditor
    const book = random.pick(books)
    const { currency, path } = book
    const personId = random.pick(this.customers).id
    const tender = { amount: 1 + random.below(5_000), method: random.pick(['cash', 'transfer']) }
    const money = { ...tender, personId, currency }
    const statement = `${path}/statements/${personId}`
    const transfer = async (kind: string, request: object): Promise<void> => {
      const done = await this.#try(kind, `/people/${personId}/account/${kind}`, { currency, ...request })
      if (done) this.#transfers.push(done)
      if (done && kind === 'payments') payments.set(done.transferId, money)
    }
    const acts: (() => Promise<unknown>)[] = [
      () => transfer('payments', { ...tender, keepCredit: true }),
      () => transfer('set-offs', random.chance(0.5) ? {} : { amount: tender.amount }),
      () => Promise.all([transfer('set-offs', {}), transfer('set-offs', {})]),
      async () =>
        (await this.#try('desk', `${path}/payments`, { bidderId: personId, ...tender, keepCredit: true })) &&
        book.takings.push(money),
      async () => (await this.#try('payout', `${statement}/payouts`, tender)) && book.payouts.push(money),
      async () =>
        (await this.#try('expense', `${statement}/expenses`, {
          description: 'Framing',
          amount: money.amount,
        })) && book.expenses.push(money),
      async () => {
        const [one] = this.#transfers.splice(random.below(this.#transfers.length + 1), 1)
        if (
          one &&
          (await this.#try('undo', `/people/${one.personId}/account/transfers/${one.transferId}/undo`, {
            reason,
          }))
        )
          payments.delete(one.transferId)
      },
      async () => {
        const { purchases } = await this.office.send<Json>(`${path}/purchases`)
        const one = purchases.find(({ bidderId }: Json) => bidderId === personId)
        if (one && (await this.#try('return', `/purchases/${one.id}/void`, { reason })))
          book.cancel({ price: one.hammerPrice, ...one })
      },
    ]
    return random.pick(acts)()
  }
}

describe.each(range(Number(process.env['MARTILLO_CASES'] ?? 1)))('season %i', (seed) => {
  const season = new Season(seed + 1)
  const { auditor, customers, office } = season
  const listIds = (): string[] => customers.map(({ id }) => id)
  beforeAll(() => office.start(), 120_000)
  afterAll(() => office.close())

  test("CUSTOMER1: the auditor agrees with every customer's balance after each of ten sales", async () => {
    for (const name of ['Ann', 'Bob', 'Cy', 'Di', 'Ed'])
      customers.push({
        id: await office.addCustomer(name),
        name,
        commission: { bands: [{ from: 0, basisPoints: 1_000 }] },
      })
    for (let week = 1; week <= 10; week++) {
      await season.holdSale()
      for (let act = 0; act < 20; act++) await season.playOne()
      if (week % 4 === 0) await office.restart()
      await auditor.audit(listIds())
    }
    expect([...season.accepted].sort().join(' ')).toBe('desk expense payments payout return set-offs undo')
  }, 300_000)

  test.skipIf(!hasTool('hledger', 'hledger', ['--version']))(
    'hledger agrees too, and the clearing account is empty',
    async () => {
      expect(auditor.books).toHaveLength(10)
      await auditor.auditJournals(listIds())
    },
  )
})
