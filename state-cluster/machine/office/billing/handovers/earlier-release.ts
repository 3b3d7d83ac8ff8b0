/** A release before `lasting_holds`, which names no hold and no amount. Old logs replay by this rule, so do not change it. */
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { compact } from '../../../core/compact.ts'
import type { ApplyContext, Reply } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { type Book, isLive } from '../book.ts'
import { invoicesOf } from '../invoices/invoice.ts'
import { Clearances } from './clearance.ts'
import { purchaseReleased } from './events.ts'

const done: Reply = { ok: true, type: 'done' }

interface EarlierRelease {
  readonly purchaseId: string
  readonly isReleased: boolean
  readonly subject: SubjectId
  readonly reason?: string
}

export function releaseByEarlierRules(context: ApplyContext, book: Book, command: EarlierRelease): Reply {
  const { isReleased, purchaseId, reason, subject: by } = command
  const { lineages, lost } = invoicesOf(book)
  const purchase = book.purchase(purchaseId)
  if (purchase === undefined) return refuse('sale_not_found')
  if (!isLive(purchase) || (isReleased && lost.has(purchaseId))) return refuse('state_changed')

  // A graver hold can overtake a release, which staff may then renew.
  const clearances = new Clearances(context.state, book)
  const isNews = isReleased ? !clearances.find(purchase).isReleased : lineages.get(purchaseId).isReleased
  if (!isNews) return done

  const isForShipping = (isReleased && clearances.owesOnlyShipping(purchase)) || undefined
  book.write(context, purchaseReleased, compact({ purchaseId, isReleased, by, reason, isForShipping }))
  return done
}
