/** Unsent lots are stored under a person's id. After a merge, they pass to the id that was kept. */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import type { HouseHttp } from '../../../../core/index.ts'
import { replaceEntry, unsentEntries } from './store.ts'

/** Resolves with whether any entry became the reader's. The server shows a merged id as the record that was kept. */
export async function adoptMergedEntries(http: HouseHttp, ownerId: string): Promise<boolean> {
  const otherIds = new Set(unsentEntries.value.map((entry) => entry.ownerId))
  otherIds.delete(ownerId)

  let hasAdopted = false
  for (const otherId of otherIds) {
    // The server refuses a stranger's record. After any other failure, the next connection asks again.
    const person = await http.buyer(otherId as SubjectId).catch(() => undefined)
    if (person?.id !== ownerId) continue

    for (const entry of unsentEntries.value.filter((one) => one.ownerId === otherId))
      await replaceEntry(entry, { ...entry, ownerId })
    hasAdopted = true
  }
  return hasAdopted
}
