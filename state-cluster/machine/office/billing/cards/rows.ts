/**
 * The rows of card payments, one for each payer in a book who has a saved card or needs attention.
 *
 * A saved card is in a row because it must be erasable. The mark `isWatched` lets staff and the reconciliation find the problems
 * and the undecided attempts of a group without reading every book.
 */
import {
  added,
  flag,
  optional,
  type Plain,
  record,
  text,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { providerIdLengthMax } from '../../../../../protocol/office/billing/card-terms.ts'
import { type Changes, type Row, Stored } from '../../../core/changes.ts'
import { reportAccount, type TouchedKeys } from '../../../core/keys.ts'
import { OrderedSet } from '../../../core/ordered-set.ts'

export const payerRowKind = 254

export const savedCard = record('saved card', {
  customerId: text(providerIdLengthMax),
  cardId: text(providerIdLengthMax),
  brand: text(64),
  last4: text(4),
  /** False for a card in Stripe's test mode. Absent before `payment_modes`. */
  livemode: added(flag),
})
export type SavedCardView = ValueOf<typeof savedCard>

/** key: book id/payer id */
const row = record('card payer', { isWatched: flag, isAwaited: flag, card: optional(savedCard) })

class PayerRow extends Stored {
  readonly key: string
  readonly bookId: string
  readonly payerId: SubjectId
  isWatched = false
  /** The paddle waits for nothing but a saved card. */
  isAwaited = false
  card: SavedCardView | undefined = undefined

  constructor(key: string) {
    super()
    const [bookId = '', payerId = ''] = key.split('/')
    this.key = key
    this.bookId = bookId
    this.payerId = payerId as SubjectId
  }

  reportKeys(touched: TouchedKeys): void {
    reportAccount(touched, this.bookId, this.payerId)
  }

  rowKind(): number {
    return payerRowKind
  }

  rowKey(): string {
    return this.key
  }

  rowValue(): readonly Plain[] {
    return row.encode({
      isWatched: this.isWatched,
      isAwaited: this.isAwaited,
      ...(this.card && { card: this.card }),
    })
  }
}

type Change = Partial<Pick<PayerRow, 'isWatched' | 'isAwaited' | 'card'>>

export class CardPayers {
  private readonly byKey = new Map<string, PayerRow>()
  private readonly watched = new OrderedSet<PayerRow>((one, other) => one.key < other.key)
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  cardOf(bookId: string, payerId: SubjectId): SavedCardView | undefined {
    return this.byKey.size === 0 ? undefined : this.byKey.get(`${bookId}/${payerId}`)?.card
  }

  isAwaited(bookId: string, payerId: SubjectId): boolean {
    return this.byKey.get(`${bookId}/${payerId}`)?.isAwaited === true
  }

  set(bookId: string, payerId: SubjectId, change: Change): void {
    const key = `${bookId}/${payerId}`
    const changed = this.byKey.get(key) ?? new PayerRow(key)
    const { card, isAwaited, isWatched } = { ...changed, ...change }
    if (card === changed.card && isAwaited === changed.isAwaited && isWatched === changed.isWatched) return
    if (isWatched !== changed.isWatched) this.watched[isWatched ? 'add' : 'delete'](changed)
    Object.assign(changed, { card, isAwaited, isWatched })
    if (card === undefined && !isAwaited && !isWatched) {
      this.byKey.delete(key)
      this.changes.drop(changed)
    } else {
      this.byKey.set(key, changed)
      this.changes.touch(changed)
    }
  }

  /** In order of their keys. */
  *watchedAfter(key: string): Iterable<PayerRow> {
    for (let one = this.watched.firstAfter(new PayerRow(key)); one; one = this.watched.firstAfter(one))
      yield one
  }

  rows(): Iterable<PayerRow> {
    return this.byKey.values()
  }

  /** Throws `CodecError`. */
  load({ key, value }: Row): void {
    const loaded = Object.assign(new PayerRow(key), row.decode(value))
    this.byKey.set(key, loaded)
    if (loaded.isWatched) this.watched.add(loaded)
    this.changes.load(loaded)
  }
}

declare module '../../../core/domain.ts' {
  interface StateParts {
    readonly cardPayers: CardPayers
  }
}
