/**
 * Queues the warnings about a change to an account, within the command that makes the change.
 *
 *   the change ──► the address waits in the record, and ACCOUNT_WARNING in the outbox ──► mail ── forget_warning ──► gone
 *
 * Invariant: the address is in no event and no outbox entry.
 * Source: docs/internals/spec.md WARN1 to WARN4.
 */
import type { ApplyContext } from '../../core/domain.ts'
import type { Buyer } from './buyer.ts'
import { type Contact, dropEmpty } from './contact.ts'
import { queueMailEntry } from './mail.ts'
import type { Warning, WarningRequest } from './warning.ts'

/** Limits a record's size. A merge may exceed it, because it loses no warning. */
const warningsMax = 20
/** A change that is repeated this soon adds nothing to the outbox while its warning waits. */
const repeatMs = 600_000

/** "Replaced" and "restored" contradict each other, so only the later one may wait. */
const findTopic = (change: Warning['change']): string => (change === 'restored' ? 'replaced' : change)

function queueWarning(
  context: ApplyContext,
  buyer: Buyer,
  change: Warning['change'],
  { email, language }: Contact,
  { isOwn, serverId }: WarningRequest,
): void {
  if (email === undefined) return
  const { atMs, state } = context
  const waiting = buyer.warnings ?? []
  const earlier = waiting.find((one) => one.email === email && findTopic(one.change) === findTopic(change))
  if (earlier?.change === change && Math.abs(atMs - earlier.atMs) < repeatMs) return

  // The oldest stay, so that an intruder cannot push out the owner's warning with further changes.
  const others = waiting.filter((one) => one !== earlier)
  const kept = others.length >= warningsMax && change !== 'merged' ? others.slice(0, -1) : others

  queueMailEntry(context, {
    kind: 'ACCOUNT_WARNING',
    recipient: buyer.id,
    about: undefined,
    through: serverId,
  })
  const position = state.group.outboxEntriesMade
  state.buyers.setWarnings(buyer, [
    ...kept,
    dropEmpty<Warning>({ position, change, email, language, atMs, isOwn }),
  ])
}

/** Call after the change, with the contact details from before it. */
export function warnOfChange(
  context: ApplyContext,
  buyer: Buyer,
  before: Contact | undefined,
  request: WarningRequest | undefined,
): void {
  if (request === undefined) return
  const earlier = before ?? {}
  const now = buyer.contact ?? {}
  const { changes } = request

  if (earlier.email !== now.email) {
    // Staff may be giving the record to somebody else, who must not read the earlier addresses.
    if (!request.isOwn)
      context.state.buyers.setWarnings(
        buyer,
        (buyer.warnings ?? []).map(({ isOwn: _, ...warning }) => warning),
      )
    if (changes.includes('replaced')) queueWarning(context, buyer, 'replaced', earlier, request)
    if (changes.includes('restored')) queueWarning(context, buyer, 'restored', now, request)
  }
  if (earlier.postalAddress !== now.postalAddress && changes.includes('postal'))
    queueWarning(context, buyer, 'postal', earlier, request)
}

/** Call after the merge, with the contact details that the two records had. One shared address needs no warning. */
export function warnOfMerge(
  context: ApplyContext,
  buyer: Buyer,
  [one = {}, other = {}]: readonly (Contact | undefined)[],
  request: WarningRequest | undefined,
): void {
  if (!request?.changes.includes('merged') || one.email === other.email) return
  for (const contact of [one, other]) queueWarning(context, buyer, 'merged', contact, request)
}
