/** Lots on which staff work while their orders run, and the audit of those lots. It shares no code with the services. */
import { apiOf } from '../../clients/core/api/index.ts'
import { listAllInvoices } from '../../clients/core/billing/invoices.ts'
import type { HouseHttp } from '../../clients/core/index.ts'
import type { SaleId, SubjectId } from '../../protocol/ids.ts'
import type { InvoiceBody } from '../../protocol/office/billing/invoices.ts'
import { until } from '../support/until.ts'
import type { Act, AuditedOrder } from './audit-orders.ts'
import type { Market } from './market.ts'

const works = [
  'lowered',
  'raised',
  'unpaid',
  'merged',
  'refunded',
  'voided',
  'collected',
  'uncollected',
] as const
/** Staff act while the provider of one of these steps has the request. */
const steps = ['taking', 'preparing', 'delivering'] as const

interface DeskLot {
  readonly id: string
  readonly saleId: SaleId
  readonly buyerId: SubjectId
  readonly work: (typeof works)[number]
  readonly step: (typeof steps)[number]
  isReached: boolean
  isDone: boolean
}

const price = 10_000
const difference = 1_000
const reason = 'A mistake'
const patienceMs = 300_000

const sum = (amounts: readonly number[]): number => amounts.reduce((total, one) => total + one, 0)

export class DeskWork {
  readonly lots = new Map<string, DeskLot>()
  #begun = 0

  /** For the providers: whether this request must wait for the desk. */
  holds(lotId: string, step: string): boolean {
    const lot = this.lots.get(lotId)
    if (lot?.step !== step) return false
    lot.isReached = true
    return !lot.isDone
  }

  /** Sells a lot, and does the next kind of work on it at the next kind of step. */
  async sell({ connect, operator }: Market): Promise<void> {
    const number = this.#begun++
    const work = works[number % works.length] as DeskLot['work']
    const wanted = steps[number % steps.length] as DeskLot['step']
    // Only money that has arrived can be refunded.
    const step = work === 'refunded' && wanted === 'taking' ? 'preparing' : wanted

    const { id: buyerId, token } = await register(operator)
    const { id: saleId } = await apiOf(operator).createSale({ body: { title: 'Maps' } })
    const { id } = await apiOf(operator).createLot({
      id: saleId,
      body: {
        lot: '1',
        title: 'A map',
        openingBid: price,
        durationMs: 36_000_000,
      },
    })
    const lot: DeskLot = { id, saleId, buyerId, work, step, isReached: false, isDone: false }
    this.lots.set(id, lot)
    await connect(token).enterSale(saleId)
    await connect(token).placeBid({ auctionId: id, amount: price })
    await apiOf(operator).closeAuction({ id })

    await until(`the order of ${id} is ${step}`, () => lot.isReached, patienceMs)
    await doWork(operator, lot)
    lot.isDone = true
  }

  /** Returns the faults. */
  async audit(operator: HouseHttp, orders: readonly AuditedOrder[], acts: readonly Act[]): Promise<string[]> {
    const faults: string[] = []
    for (const lot of this.lots.values()) {
      const ids = orders.filter(({ auctionId }) => auctionId === lot.id).map(({ id }) => id)
      const found = await measure(
        operator,
        lot,
        acts.filter(({ orderId }) => ids.includes(orderId)),
      )
      const actual = JSON.stringify({ orders: ids.length, ...found })
      const expected = JSON.stringify({ orders: 1, ...predict(lot) })
      if (actual !== expected)
        faults.push(`${lot.id}, ${lot.work} while ${lot.step}: ${actual}, not ${expected}`)
    }
    return faults
  }
}

const register = (operator: HouseHttp) =>
  operator.registerBuyer({ name: 'Ada', interests: [], postalAddress: '1 Main St' })

async function readInvoices(operator: HouseHttp, { saleId }: DeskLot): Promise<readonly InvoiceBody[]> {
  await apiOf(operator).issueInvoices({ id: saleId, body: { send: false } })
  return await listAllInvoices(operator, saleId)
}

async function doWork(operator: HouseHttp, lot: DeskLot): Promise<void> {
  const api = apiOf(operator)
  const { work } = lot
  const purchaseId = (await apiOf(operator).listAuctionPurchases({ id: lot.id })).purchases[0]?.id as string
  const correct = (change: number) =>
    api.correctPurchase({ id: purchaseId, body: { reason, price: price + change } })
  const issue = async () => (await readInvoices(operator, lot)).at(-1)?.id as string

  switch (work) {
    case 'lowered':
      await correct(-difference)
      break
    case 'unpaid':
      await correct(difference)
      break
    case 'raised':
      await correct(difference)
      await api.recordPayment({ id: await issue(), body: { amount: difference, method: 'cash' } })
      break
    case 'merged':
      await api.mergePeople({ id: (await register(operator)).id, body: { duplicateId: lot.buyerId } })
      break
    case 'refunded':
      await api.issueCreditNote({ id: await issue(), body: { reason, amount: difference } })
      await api.recordRefund({ id: await issue(), body: { amount: difference, method: 'cash' } })
      break
    case 'voided':
      await api.voidPurchase({ id: purchaseId, body: { reason } })
      break
    default:
      await api.recordCollection({ id: await issue(), body: {} })
      if (work === 'uncollected')
        await api.recordCollection({ id: await issue(), body: { collected: false } })
  }
}

async function measure(operator: HouseHttp, lot: DeskLot, acts: readonly Act[]) {
  const amounts = (step: string): number[] =>
    acts.filter(({ state }) => state === step).map(({ amount }) => amount)
  const invoices = await readInvoices(operator, lot)
  const handedOver = invoices
    .flatMap(({ lines }) => lines)
    .filter((line) => !line.credited && line.collectedAt)
  const booked = invoices.flatMap(({ payments }) => payments).filter(({ provider }) => provider === 'http')
  return {
    state: (await operator.saleOrders({ auction: lot.id })).orders[0]?.state,
    charges: amounts('taking').length,
    parcels: amounts('delivering').length,
    handedOver: handedOver.map(({ handover }): string => handover ?? 'collected'),
    keptByProvider: sum(amounts('taking')) - sum(amounts('refunding')),
    keptInBooks: sum(booked.map(({ amount, kind }) => (kind === 'payment' ? amount : -amount))),
    balance: sum(invoices.map(({ balance }) => balance)),
  }
}

function predict({ step, work }: DeskLot): Awaited<ReturnType<typeof measure>> {
  const isSent = step === 'delivering' || !['unpaid', 'voided', 'collected'].includes(work)
  const usual = {
    state: 'delivered',
    charges: 1,
    parcels: Number(isSent),
    handedOver: [isSent ? 'delivered' : 'collected'],
    keptByProvider: price,
    keptInBooks: price,
    balance: 0,
  }
  if (work === 'voided')
    return { ...usual, state: 'cancelled', handedOver: [], keptByProvider: 0, keptInBooks: 0 }
  if (work === 'lowered') return { ...usual, balance: -difference }
  if (work !== 'unpaid') return usual
  return {
    ...usual,
    balance: difference,
    ...(!isSent && { state: step === 'taking' ? 'paid' : 'prepared', handedOver: [] }),
  }
}
