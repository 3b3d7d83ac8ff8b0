/**
 * Bench: the cost of opening a customer's balance and the list of debtors, after 25 and after 250 settled sales.
 *
 * Three customers buy and consign in every sale, and the last three sales are unpaid. Both deployments have three groups, run in this
 * process with their client, and are measured alternately. Each round begins with a restart.
 */
import { range } from 'es-toolkit'
import pLimit from 'p-limit'
import type { DebtorsBody } from '../protocol/office/billing/customers.ts'
import { CustomerHouse } from '../server/testing/customer-house.ts'
import { type BenchOptions, median } from './report.ts'

const ratioTarget = 2
const customerCount = 3
const opensPerRound = 50

interface Cost {
  readonly sales: number
  /** The CPU time of both requests together, as a median over the rounds. */
  readonly cpuMs: number
  /** The same for the first two requests after a restart. */
  readonly firstCpuMs: number
}

export interface CustomerFigures {
  readonly rounds: number
  readonly small: Cost
  readonly large: Cost
  readonly ratio: number
  readonly firstRatio: number
  readonly missed: readonly string[]
  readonly passed: boolean
}

const round = (value: number): number => Math.round(100 * value) / 100

/** Resolves with the id of one customer. */
async function holdSales(office: CustomerHouse, settled: number): Promise<string> {
  const ids = await Promise.all(range(customerCount).map((at) => office.addCustomer(`Customer ${at}`)))
  const lots = ids.map((id, at) => [id, 1_000, `Customer ${(at + 1) % customerCount}`] as const)
  await pLimit(12).map(range(settled), async () => {
    const { path } = await office.holdSale(lots)
    const settle = async (id: string): Promise<void> => {
      await office.send(`${path}/payments`, { bidderId: id, amount: 1_000, method: 'cash' })
      await office.send(`${path}/statements/${id}/payouts`, { amount: 900, method: 'cash' })
    }
    await Promise.all(ids.map(settle))
  })
  for (const _ of range(3)) await office.holdSale(lots)
  return ids[0] as string
}

async function measure(office: CustomerHouse, personId: string, opens: number): Promise<number> {
  const before = process.cpuUsage()
  for (const _ of range(opens)) {
    const { balances } = await office.readAccount(personId)
    const { debtors } = await office.send<DebtorsBody>('/debtors')
    if (balances[0]?.balance !== 300 || debtors.length !== customerCount)
      throw new Error('a balance is wrong')
  }
  const { system, user } = process.cpuUsage(before)
  return (system + user) / 1_000 / opens
}

export async function openAccounts({ auctions = 250, rounds = 5 }: BenchOptions): Promise<CustomerFigures> {
  const runs = [Math.ceil(auctions / 10), auctions].map((sales) => ({
    sales,
    office: new CustomerHouse(),
    personId: '',
    first: [] as number[],
    later: [] as number[],
  }))
  for (const { office } of runs) await office.start()
  try {
    for (const run of runs) run.personId = await holdSales(run.office, run.sales)
    for (const _ of range(rounds))
      for (const { first, later, office, personId } of runs) {
        await office.restart()
        first.push(await measure(office, personId, 1))
        later.push(await measure(office, personId, opensPerRound))
      }
  } finally {
    for (const { office } of runs) await office.close()
  }
  const [small, large] = runs.map(({ first, later, sales }) => ({
    sales,
    cpuMs: round(median(later)),
    firstCpuMs: round(median(first)),
  })) as [Cost, Cost]
  const ratio = round(large.cpuMs / small.cpuMs)
  const firstRatio = round(large.firstCpuMs / small.firstCpuMs)
  const missed = ratio <= ratioTarget ? [] : [`ratio: ${ratio}, at most ${ratioTarget}`]
  return { rounds, small, large, ratio, firstRatio, missed, passed: missed.length === 0 }
}
