/** What the observer knows about one episode, and the arithmetic that the laws share. */

import { sumBy } from 'es-toolkit'
import type { ShownPush } from '../../support/push-service.ts'
import type { FakeStripe } from '../../support/stripe/fake-stripe.ts'
import type { ReceivedText } from '../../support/twilio.ts'
import type { Received } from '../../support/webhook-receiver.ts'
import type { Json } from '../steps.ts'
import type { Cast, Key } from '../stories/cast.ts'
import type { Act, Refusal, Stage, StoryMail } from '../stories/stage.ts'
import type { View } from '../stories/view.ts'
import type { Acquaintance } from './access.ts'
import type { Unexplained } from './bills.ts'
import type { LastWords } from './last-word.ts'

export interface Episode {
  /** The sale in which the move was played. */
  readonly saleId: string
  readonly startedAtMs: number
  readonly acts: readonly Act[]
  readonly refusals: readonly Refusal[]
  /** The fault that struck in mid-work. The move's request may then have counted without a response. */
  readonly struck: string | undefined
  readonly before: View
  readonly after: View
  /** The devices and unused codes from before the episode. */
  readonly keys: readonly Key[]
  readonly mail: readonly StoryMail[]
  readonly texts: readonly ReceivedText[]
  readonly pushes: readonly ShownPush[]
}

export interface Scene extends Episode {
  readonly cast: Cast
  readonly stage: Stage
  readonly stripe: FakeStripe
  readonly webhooks: readonly Received[]
  readonly past: readonly Episode[]
  readonly lastWords: LastWords
  readonly acquaintance: Acquaintance
  readonly unexplainedBefore: Unexplained
  readonly unexplained: Unexplained
}

export const listPayments = (invoices: readonly Json[]): Json[] =>
  invoices.flatMap(({ payments }) => payments).filter(({ status }) => status !== 'failed')

/** Payments less refunds. */
export const sumNet = (payments: readonly Json[]): number =>
  sumBy(payments, ({ amount, kind }) => (kind === 'refund' ? -amount : amount))

/** An entry that carries money from one invoice to another. */
export const isCarried = ({ method }: Json): boolean => method === 'credit' || method === 'set_off'

/** Reads an amount such as `$1,234.50` in cents. */
export const parseDollars = (text = ''): number => Math.round(100 * Number(text.replace(/[^\d.]/g, '')))

/** The lots whose closing time came during the episode. Their end is no effect of the move. */
export const listClosedByTimer = ({ after, before, startedAtMs }: Episode): Json[] =>
  before.lots.filter(({ closesAt, id, status }) => {
    const later = after.findLot(id)
    if (later?.status === 'open') return false
    if (status === 'open') return closesAt <= Date.now()

    // The move has reopened or resumed a short lot, whose time has run out since.
    const hasNewClose = later !== undefined && later.closesAt !== closesAt
    return hasNewClose && later.closesAt > startedAtMs && later.closesAt <= Date.now()
  })

/** The purchases of those lots. */
export function listSoldByTimer(episode: Episode): Json[] {
  const lotIds = listClosedByTimer(episode).map(({ id }) => id)
  const bought = listNew(episode.before.purchases, episode.after.purchases)
  return bought.filter((one) => isLive(one) && lotIds.includes(one.auctionId))
}

export const isLive = ({ status }: Json): boolean => status === 'live'

/** The records of `after` whose ids are not in `before`. */
export const listNew = (before: readonly Json[], after: readonly Json[]): Json[] =>
  after.filter(({ id }) => !before.some((one) => one.id === id))

/** The requests of one name, accepted or not. Only a refusal has a `code`. */
export const listAttempts = (
  { acts, refusals }: Episode,
  wanted: string,
): (Omit<Act, 'response'> & { readonly code?: string })[] =>
  [...acts, ...refusals].filter(({ name }) => name === wanted)
