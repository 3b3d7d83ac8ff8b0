/** Opens a market for tests, with one book and two traders. Each market gets a unique name. */
import type { Cluster } from '../../state-cluster/index.ts'
import type { TestHouse } from './test-server.ts'

/** The balance of `ann` and `bob` in each asset. */
export const fundsOfTrader = 10_000_000

let markets = 0

/** Returns the book's id, `MARKET:gold`. Its quote asset is USD. */
export async function openMarket(
  house: TestHouse<Cluster>,
  terms: Readonly<Record<string, unknown>> = {},
): Promise<string> {
  const marketId = `m${++markets}`
  const id = `${marketId}:gold`
  const act = async (path: string, body: object): Promise<void> => {
    const answer = await house.ask(path, { token: house.operatorToken, body })
    if (answer.status >= 300) throw new Error(`${path}: ${answer.text}`)
  }
  await act('/markets', { id: marketId, feesTo: 'house' })
  await act('/books', { id, base: 'GOLD', quote: 'USD', takerPpm: 1_000, ...terms })
  for (const subject of ['ann', 'bob']) {
    await act('/accounts', { marketId, subject })
    for (const asset of ['GOLD', 'USD']) {
      const transfer = { id: `${marketId}-${subject}-${asset}`, marketId, subject, asset }
      await act('/transfers', { ...transfer, amount: fundsOfTrader, direction: 'deposit' })
    }
  }
  await act(`/books/${id}/phase`, { phase: 'continuous' })
  return id
}
