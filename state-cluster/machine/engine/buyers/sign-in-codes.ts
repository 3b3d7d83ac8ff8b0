/**
 * set_sign_in_code and try_sign_in_code: sign-in with a code that a server mails to an address.
 *
 * set_sign_in_code replies: code_set · terms_invalid · limit_exceeded, whose `closesAt` is when the next code may be
 * requested. try_sign_in_code replies: code_tried, with a buyer or a member of staff only if the code was right. Events and outbox entries: none.
 * Source: docs/internals/spec.md BUYER9 to BUYER11.
 */

import { added, count, flag, id, optional } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, CommandOf, DomainState, Rejected, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Buyer } from './buyer.ts'
import { signInCode } from './commands.ts'
import { dropEmpty, isValidContact } from './contact.ts'
import { claimOf } from './directory.ts'
import type { Mailbox } from './mailboxes.ts'

type TrySignInCode = CommandOf<'try_sign_in_code'>

const hourMs = 3_600_000
const dayMs = 24 * hourMs
/** A request drops this many rows that no limit needs any more. */
const sweptPerCommand = 2

/** Adds a code for an address; previous ones work until they expire. A retry with the same hash counts once. */
const setSignInCodeCommand = declareCommand('set_sign_in_code', 39, {
  ...signInCode,
  /** The code also reaches the member of staff who was invited with this address. */
  forStaff: added(flag),
}).as({
  mayRepeat: true,
  run(context, { codeHash, email, forStaff }) {
    const { state } = context
    const { buyers } = state
    if (email === '' || !isValidContact({ email })) return refuse('terms_invalid')
    const staffId = forStaff ? state.office.findStaffId(state, email) : undefined
    const refusal = addCode(context, email, {
      codeHash,
      lastClaim: buyers.addresses.lastClaim(email),
      staffId,
    })
    if (refusal !== undefined) return refusal

    const buyer = chooseAccount(buyers.addresses.claimants(email), undefined)
    return {
      ok: true,
      type: 'code_set',
      ...(buyer !== undefined && { buyerId: buyer.id }),
      ...(staffId && { staffId }),
    }
  },
})

/** Returns the refusal if the address has reached its limit. */
export function addCode(
  { atMs, state }: ApplyContext,
  address: string,
  code: Pick<Mailbox, 'codeHash' | 'lastClaim' | 'staffId'>,
): Rejected | undefined {
  const { limits, mailboxes } = state
  const mailbox = mailboxes.get(address)
  if (mailbox?.codeHash === code.codeHash) return undefined

  const earlier = (mailbox?.requestedMs ?? []).filter((ms) => ms > atMs - dayMs)
  const freeAtMs = Math.max(
    (earlier.at(-limits.codesPerHourMax) ?? -hourMs) + hourMs,
    (earlier.at(-limits.codesPerDayMax) ?? -dayMs) + dayMs,
  )
  if (freeAtMs > atMs) return { ...refuse('limit_exceeded'), closesAt: freeAtMs }

  // A used code ends the others. With no claim, the previous codes were never mailed, or a restore made them void.
  const isPending =
    mailbox !== undefined &&
    mailbox.usedBy === undefined &&
    (mailbox.lastClaim > 0 || mailbox.staffId !== undefined)
  const stillValid =
    isPending && mailbox.attempts < limits.codeAttemptsMax ? listCodes(mailbox, atMs - limits.codeLifeMs) : []
  mailboxes.setCode(address, { ...code, setAtMs: atMs, requestedMs: [...earlier, atMs], earlier: stillValid })
  sweep(state, atMs)
  return undefined
}

/** The hashes and times of the codes that were set after `sinceMs`. */
function listCodes({ codeHash, earlier, setAtMs }: Mailbox, sinceMs: number): Mailbox['earlier'] {
  return [...earlier, [codeHash, setAtMs] as const].filter(([, ms]) => ms > sinceMs)
}

function sweep({ limits, mailboxes }: DomainState, atMs: number): void {
  for (let swept = 0; swept < sweptPerCommand; swept++) {
    const oldest = mailboxes.oldest()
    if (oldest === undefined) return
    if (oldest.setAtMs > atMs - dayMs && mailboxes.size <= limits.codeAddressesMax) return
    mailboxes.drop(oldest)
  }
}

interface RightCode {
  readonly mailbox: Mailbox
  /** The records that the code reaches, the oldest claim first. */
  readonly claimants: readonly Buyer[]
  readonly staffId: SubjectId | undefined
  /** The same attempt has already used the code. */
  readonly isRetry: boolean
}

/** Counts an attempt. Returns `undefined` if the code is wrong, expired or used. The caller marks a right code as used. */
export function checkCode(
  { atMs, state: { access, buyers, changes, limits, mailboxes } }: ApplyContext,
  { attemptId, codeHash, email }: Pick<TrySignInCode, 'attemptId' | 'codeHash' | 'email'>,
): RightCode | undefined {
  const mailbox = isValidContact({ email }) ? mailboxes.get(email) : undefined
  if (mailbox === undefined || atMs >= mailbox.setAtMs + limits.codeLifeMs) return undefined
  const isRetry = mailbox.lastAttemptId === attemptId
  if (isRetry !== (mailbox.usedBy !== undefined)) return undefined
  if (!isRetry) {
    if (mailbox.attempts >= limits.codeAttemptsMax) return undefined
    mailbox.attempts++
    mailbox.lastAttemptId = attemptId
    changes.touch(mailbox)
  }
  if (!listCodes(mailbox, atMs - limits.codeLifeMs).some(([hash]) => hash === codeHash)) return undefined
  const claimants = buyers.addresses.claimants(email).filter((buyer) => claimOf(buyer) <= mailbox.lastClaim)
  return { mailbox, claimants, isRetry, staffId: access.staff.find(({ id }) => id === mailbox.staffId)?.id }
}

/** Servers send `prove_address` instead once the feature `one_account` is on. */
const trySignInCodeCommand = declareCommand('try_sign_in_code', 40, {
  ...signInCode,
  /** Picked at random by the server, never by the client: a retry of this command counts once and gets the same reply. */
  attemptId: id(),
  /** The server's time, for `tokensValidAfterMs`. */
  nowMs: count,
  /** The subject of a valid token that came with the code. */
  callerId: optional(id<SubjectId>()),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { state } = context
    const { callerId } = command
    const right = checkCode(context, command)
    if (right === undefined) return reportAttempt(undefined)
    const { isRetry, mailbox, staffId } = right
    const claimants = right.claimants.filter(({ isRemoved }) => !isRemoved)
    if (isRetry)
      return reportAttempt(
        claimants.find(({ id }) => id === mailbox.usedBy),
        staffId,
      )
    const caller = claimants.find(({ id }) => id === callerId)
    const buyer = chooseAccount(claimants, caller)
    if (buyer === undefined && staffId === undefined) return reportAttempt(undefined)
    mailbox.usedBy = buyer?.id ?? staffId
    mailbox.requestedMs = []
    if (buyer === undefined) return reportAttempt(undefined, staffId)
    if (caller !== undefined && caller !== buyer) absorbDuplicate(state, buyer, caller)
    if (buyer.contact?.emailStatus !== 'verified') verify(context, buyer, command)
    return reportAttempt(buyer, staffId)
  },
})

function reportAttempt(buyer: Buyer | undefined, staffId?: SubjectId): Reply {
  return {
    ok: true,
    type: 'code_tried',
    ...(buyer && { buyerId: buyer.id, tokensValidAfterMs: buyer.tokensValidAfterMs ?? 0 }),
    ...(staffId && { staffId }),
  }
}

/**
 * The account that an address signs in to. `claimants` are ordered by age; `caller` is the one whose token came with the code.
 * A claim made after the caller's cannot be the caller's earlier account, so it never draws the caller away.
 */
export function chooseAccount(claimants: readonly Buyer[], caller: Buyer | undefined): Buyer | undefined {
  const verified = claimants.find(({ contact }) => contact?.emailStatus === 'verified')
  if (verified !== undefined) return verified
  const vouched = claimants.filter(({ contact }) => contact?.emailStatus === 'vouched')
  const invited = vouched.find(({ hasBid }) => hasBid) ?? vouched[0]
  // A person who is bidding is not moved away from their bids, except to a vouched account that has bid too.
  if (caller?.hasBid === true && invited?.hasBid !== true) return caller
  const candidates = caller === undefined ? claimants : claimants.slice(0, claimants.indexOf(caller) + 1)
  if (invited !== undefined) {
    if (invited.hasBid || invited === caller) return invited
    // Staff may add a guest who is bidding already, and whose bids would be out of reach from an empty verified record.
    // A claim made after the invitation gets no such credit, so nobody can take an invited guest's place by bidding.
    return candidates.slice(0, claimants.indexOf(invited)).find(({ hasBid }) => hasBid) ?? invited
  }
  return candidates.find(({ hasBid }) => hasBid) ?? candidates.find(({ isKept }) => isKept) ?? candidates[0]
}

/** Verifies the address. The account's previous user had not proved that they own it, so their tokens and webhooks are ended. */
function verify({ atMs, state }: ApplyContext, buyer: Buyer, { callerId, nowMs }: TrySignInCode): void {
  const { buyers } = state
  buyers.setEmailStatus(buyer, 'verified')
  buyers.endTokens(buyer, Math.max(atMs, nowMs))
  if (callerId === buyer.id) return
  buyers.removeWebhooks(buyer, atMs)
}

/** The owner of the address registered a second time, and now moves to the earlier account. */
function absorbDuplicate({ buyers, limits }: DomainState, buyer: Buyer, duplicate: Buyer): void {
  if (buyer.contact?.emailStatus === 'unverified') {
    // Anyone could have entered the earlier details. These come from the owner of the address.
    const { language, phone, postalAddress } = duplicate.contact ?? {}
    buyers.rename(buyer, duplicate.name)
    // A seller may need the earlier details to settle a purchase. Without bids, none of them has to stay.
    if (!buyer.hasBid) buyers.changeContact(buyer, { phone: '', postalAddress: '' })
    buyers.changeContact(buyer, dropEmpty({ language, phone, postalAddress }))
  }
  if (duplicate.hasBid || duplicate.isKept) return
  const watching = duplicate.watching ?? []
  buyers.remove(duplicate)
  for (const auctionId of watching)
    if ((buyer.watching?.length ?? 0) < limits.watchedLotsMax) buyers.watch(buyer, auctionId)
}

export const signInCodeCommands = [setSignInCodeCommand, trySignInCodeCommand] as const
