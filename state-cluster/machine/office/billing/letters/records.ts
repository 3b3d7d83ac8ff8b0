/** The commands and events of a sale's letters, and what a book remembers of them. They name people and lots only by id. */
import {
  added,
  count,
  id,
  list,
  mark,
  optional,
  record,
  text,
  type ValueOf,
  type VariantOf,
  word,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import {
  letterTextLengthMax,
  recipientsPerMailing,
  type WordedKind,
} from '../../../../../protocol/office/billing/letter-terms.ts'
import type { ByType } from '../../../core/command.ts'
import { accepted } from '../../../core/domain.ts'
import type { Book, BookPart } from '../book.ts'
import { onlyStaff } from '../concerns.ts'
import { bookEvent } from '../events.ts'
import { recordId } from '../ids.ts'

const letterCodes = { reminder: 1, buyers: 2, donors: 3 }
export const letterKind = word(letterCodes)
/** `invitation` needs the feature `moved_dates`. */
export const wordedKind = word({ ...letterCodes, invitation: 4 })
/** The protocol counts characters, and one character can be two UTF-16 units. */
const words = text(2 * letterTextLengthMax)
export const wording = record('wording', { subject: words, text: words })
export type Wording = ValueOf<typeof wording>

const by = id<SubjectId>()
/** Without `wording`, each reader gets the standard words in their own language. */
export const letter = { kind: wordedKind, wording: optional(wording) }
/** A donor of lots has no account, and is named by the id of one of these lots. */
export const recipients = list(id<SubjectId>(), recipientsPerMailing)
/** What each letter of thanks says was spent or raised, in the order of `recipients`. It needs the feature `one_answer`. */
export const amounts = added(list(count, recipientsPerMailing))

export const lettersCounted = accepted('letters_counted', 640, { queued: count })

export const letterSet = bookEvent('letter_set', 640, { by, ...letter }).concerns(onlyStaff)
export const lettersQueued = bookEvent('letters_queued', 641, {
  by,
  ...letter,
  kind: letterKind,
  recipients,
  amounts,
}).concerns(onlyStaff)
export const announcementQueued = bookEvent('announcement_queued', 642, { by, wording }).concerns(onlyStaff)
export const winsAnnounced = bookEvent('wins_announced', 643, {
  title: text(),
  purchaseIds: list(recordId),
  /** The summary of a timed sale, and not of a section. Needs the feature `timed_sales`. */
  isSale: added(mark),
}).concerns(onlyStaff)

/** These wins wait for the summary of their sale. Needs the feature `timed_sales`. */
export const winsGathered = bookEvent('wins_gathered', 644, { purchaseIds: list(recordId) }).concerns(
  onlyStaff,
)

export const letterEvents = [
  letterSet,
  lettersQueued,
  announcementQueued,
  winsAnnounced,
  winsGathered,
] as const

declare module '../../../core/domain.ts' {
  interface ReplyTypes {
    readonly letters_counted: VariantOf<typeof lettersCounted>
  }
  interface BookEventTypes extends ByType<typeof letterEvents> {}
  interface OutboxKinds {
    readonly RECEIPT: true
    readonly REMINDER: true
    readonly THANKS: true
    readonly DONOR_THANKS: true
    readonly ANNOUNCEMENT: true
    readonly SECTION_WON: true
    readonly COLLECTION_CHANGED: true
  }
}

type LettersQueued = VariantOf<typeof lettersQueued>

interface Letter {
  readonly mailings: LettersQueued[]
  wording: Wording | undefined
  /** When each recipient's latest letter was queued. */
  readonly queuedAtMs: Map<SubjectId, number>
  /** The amount in each recipient's latest letter, where it was recorded. */
  readonly queuedAmounts: Map<SubjectId, number>
}

const createLetter = (): Letter => ({
  mailings: [],
  wording: undefined,
  queuedAtMs: new Map(),
  queuedAmounts: new Map(),
})

const letters: BookPart<Record<WordedKind, Letter>> = {
  create: () => ({
    reminder: createLetter(),
    buyers: createLetter(),
    donors: createLetter(),
    invitation: createLetter(),
  }),
  fold(part, event) {
    if (event.type === 'giving_cleared') Object.assign(part, letters.create())
    else if (event.type === 'letter_set') part[event.kind].wording = event.wording
    else if (event.type === 'letters_queued') {
      part[event.kind].mailings.push(event)
      for (const [at, recipient] of event.recipients.entries()) {
        const { queuedAmounts, queuedAtMs } = part[event.kind]
        const amount = event.amounts?.[at]
        queuedAtMs.set(recipient, event.atMs)
        if (amount === undefined) queuedAmounts.delete(recipient)
        else queuedAmounts.set(recipient, amount)
      }
    }
  },
}

export const findLetter = (book: Book, kind: WordedKind): Letter => book.part(letters)[kind]

/** The amount in the recipient's last letter before this mailing, if it was recorded. */
export function findEarlierAmount(
  book: Book,
  mailing: LettersQueued,
  recipient: SubjectId,
): number | undefined {
  const { mailings } = findLetter(book, mailing.kind)
  const place = mailings.indexOf(mailing)
  const earlier = mailings.findLast((one, at) => at < place && one.recipients.includes(recipient))
  return earlier?.amounts?.[earlier.recipients.indexOf(recipient)]
}
