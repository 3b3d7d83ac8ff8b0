/**
 * What all commands on a book share: their first fields, their deduplication and the check of the sender.
 *
 *   const payInvoice = bookCommand('pay_invoice', 257, { invoiceId: recordId, amount: count })
 *   commands: [defineBookCommand(payInvoice, (context, command) => withStaffBook(context, command, (book) => …))]
 *
 * Do not name a field `auctionId`, unless the command reads that auction: it is then paced like others on the archive.
 */
import { flag, type RecordOf, type Shape, type Variant, variant } from '../../../../lib/wire/codec.ts'
import type { ApplyContext, Command, CommandDefinition, Rejected, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import type { Book } from './book.ts'
import { bookId } from './ids.ts'

const onBook = { ...requested, operator: flag, bookId }
type OnBook = RecordOf<typeof onBook & typeof resent>

/** `later` has the fields that were added after the command's first release. */
export function bookCommand<Type extends string, S extends Shape, Later extends Shape = Record<never, never>>(
  type: Type,
  code: number,
  shape: S,
  later: Later = {} as Later,
) {
  return variant(type, code, { ...onBook, ...shape, ...resent, ...later })
}

/** A retry has the same fields, apart from the sender's role, its age and those in `ignored`, which the server looks up. */
export function defineBookCommand<C extends Command & OnBook>(
  command: Variant<C>,
  run: (context: ApplyContext, command: C) => Reply,
  ignored: readonly (keyof C & string)[] = [],
): CommandDefinition<C> {
  const { fields } = command
  const skipped: readonly string[] = ['subject', 'requestId', 'operator', 'ageMs', ...ignored]
  const kept = (fields.names ?? []).flatMap((name, at) => (skipped.includes(name) ? [] : [at]))
  const lastOriginal = (fields.names ?? []).indexOf('ageMs')
  return {
    ...command,
    run,
    feature: () => 'invoices',
    request: {
      content(one) {
        const tuple = fields.encode(one)
        // A command without later fields keeps the digest that earlier releases gave it.
        return kept.filter((at) => at < Math.max(lastOriginal, tuple.length)).map((at) => tuple[at] ?? null)
      },
      isOwnRow: false,
      lastReply: () => undefined,
      noteLast: () => undefined,
      // An old retry is never run again, because it could count money twice.
      wasNeverAccepted: () => false,
    },
  }
}

/** Earlier sales are still being derived, so a retry soon gets a result. */
const busy: Rejected = { ok: false, code: 'outcome_unknown', isBusy: true }

/** Calls `use` with the command's book, whoever has sent the command. */
export function withBook(
  { state: { books } }: ApplyContext,
  command: Pick<OnBook, 'bookId'>,
  use: (book: Book) => Reply,
): Reply {
  if (!books.isReady) return busy
  const book = books.get(command.bookId)
  return book === undefined ? refuse('sale_not_found') : use(book)
}

/** Like `withBook`, but the book may be that of a sale which the state does not know. */
export function withAnyBook(
  { state: { books } }: ApplyContext,
  command: Pick<OnBook, 'bookId'>,
  use: (book: Book) => Reply,
): Reply {
  return books.isReady ? use(books.get(command.bookId) ?? books.getAny(command.bookId)) : busy
}

/** Like `withBook`, but reports the book as missing unless the sender is one of its staff. */
export function withStaffBook(
  context: ApplyContext,
  command: Pick<OnBook, 'bookId' | 'operator' | 'subject'>,
  use: (book: Book) => Reply,
): Reply {
  return withBook(context, command, (book) => (book.hasStaff(command) ? use(book) : refuse('sale_not_found')))
}
