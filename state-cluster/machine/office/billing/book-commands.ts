/**
 * What all commands on a book share: their first fields, their deduplication and the check of the sender.
 *
 *   export const payInvoiceCommand = declareBookCommand('pay_invoice', 257, { invoiceId: recordId, amount: count })
 *     .inBook(withStaffBook, { run(context, book, command) {…} })
 *
 * Do not name a field `auctionId`, unless the command reads that auction: it is then paced like others on the archive.
 */
import {
  flag,
  type Plain,
  type RecordOf,
  type Shape,
  type Variant,
  variant,
} from '../../../../lib/wire/codec.ts'
import { type CommandRules, type Declared, defineCommand, runOnce } from '../../core/command.ts'
import type { ApplyContext, CommandDefinition, Rejected, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { requested, resent } from '../../core/requested.ts'
import type { Book } from './book.ts'
import { bookId } from './ids.ts'

const onBook = { ...requested, operator: flag, bookId }
type OnBook = RecordOf<typeof onBook & typeof resent>

type WithBook<C> = (context: ApplyContext, command: C, use: (book: Book) => Reply) => Reply

interface BookRules<C extends { readonly type: string }> extends Pick<CommandRules<C>, 'feature'> {
  /** The fields that the server looks up, in which a retry may differ. */
  readonly ignored?: readonly (keyof C & string)[]
}

interface BookCommand<C extends { readonly type: string }> {
  as(rules: BookRules<C> & Pick<CommandRules<C>, 'run'>): CommandDefinition<C>
  /** `open` finds the book and checks the sender. */
  inBook(
    open: WithBook<C>,
    rules: BookRules<C> & { run(context: ApplyContext, book: Book, command: C): Reply },
  ): CommandDefinition<C>
}

/** `later` has the fields that were added after the command's first release. */
export function declareBookCommand<
  Type extends string,
  S extends Shape,
  Later extends Shape = Record<never, never>,
>(
  type: Type,
  code: number,
  shape: S,
  later: Later = {} as Later,
): BookCommand<Declared<Type, typeof onBook & S & typeof resent & Later>> {
  type C = Declared<Type, typeof onBook & S & typeof resent & Later>
  const fields = variant(type, code, { ...onBook, ...shape, ...resent, ...later }) as Variant<C>
  // An old retry is never run again, because it could count money twice.
  const as: BookCommand<C>['as'] = ({ ignored = [], ...rules }) =>
    defineCommand(fields, { ...rules, request: runOnce(pickContent(fields, ignored)) })
  return {
    as,
    inBook: (open, { run, ...rules }) =>
      as({
        ...rules,
        run: (context, command) => open(context, command, (book) => run(context, book, command)),
      }),
  }
}

/** A retry has the same fields, apart from the sender's role, its age and those in `ignored`. */
function pickContent<C extends { readonly type: string }>(
  { fields }: Variant<C>,
  ignored: readonly string[],
): (command: C) => Plain {
  const skipped = ['subject', 'requestId', 'operator', 'ageMs', ...ignored]
  const kept = (fields.names ?? []).flatMap((name, at) => (skipped.includes(name) ? [] : [at]))
  const lastOriginal = (fields.names ?? []).indexOf('ageMs')
  return (command) => {
    const tuple = fields.encode(command)
    // A command without later fields keeps the digest that earlier releases gave it.
    return kept.filter((at) => at < Math.max(lastOriginal, tuple.length)).map((at) => tuple[at] ?? null)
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
