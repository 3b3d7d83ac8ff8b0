/** Adds up the clearing account over the books of all groups. */
import { iteratePages } from '../../../../lib/runtime/read-pages.ts'
import type { ClearingBody } from '../../../../protocol/office/billing/clearing.ts'
import { type Cluster, reads, sumClearing } from '../../../../state-cluster/index.ts'
import type { AccountsReader } from './reader.ts'

export async function readClearing(cluster: Cluster, reader: AccountsReader): Promise<ClearingBody> {
  async function readBalances(): Promise<ClearingBody['balances']> {
    const amounts: (readonly [string, number])[] = []
    for (const groupId of cluster.groups) {
      const pages = iteratePages((from: string = '') =>
        reader.step(() => cluster.read(reads.clearing, { groupId, from })),
      )
      for await (const page of pages) amounts.push(...page.amounts)
    }
    return sumClearing(amounts) as ClearingBody['balances']
  }
  const balances = await readBalances()
  if (balances.length === 0) return { balances, isSettled: true }
  // The books are read one after another, so a set-off in between shows as a balance that the next reading lacks.
  const isIdle = (await cluster.read(reads.openIntents, {})).length === 0
  return { balances, isSettled: isIdle && JSON.stringify(await readBalances()) === JSON.stringify(balances) }
}
