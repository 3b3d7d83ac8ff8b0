/**
 * prove_address and claim_record: a code proves an address, and its owner then says which record is theirs. The server
 * compares names in between, because that needs Unicode tables.
 *
 * prove_address replies: address_proved. claim_record replies: done · state_changed (the record no longer has the address, or
 * the invitation is used up). Events and outbox entries: none.
 * Source: docs/internals/spec.md PERSON1 to PERSON3.
 */

import { count, flag, id, mark, optional, type RecordOf, text } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { Buyer } from '../../engine/buyers/buyer.ts'
import { checkCode } from '../../engine/buyers/sign-in-codes.ts'
import { noteSignIn } from '../../engine/buyers/ways-in.ts'

/** Anybody can register an address, so the reply leaves out further unverified records, except the caller's. */
const unverifiedListed = 30
const recordsListed = 200

/** Uses a mailed code up, like `try_sign_in_code`, but leaves the choice of a record to `claim_record`. */
const proveAddressCommand = declareCommand('prove_address', 512, {
  email: text(),
  codeHash: text(128),
  attemptId: id(),
  callerId: optional(id<SubjectId>()),
}).as({
  mayRepeat: true,
  run(context, command) {
    const { buyers } = context.state
    const { claimants = [], isRetry, mailbox, staffId } = checkCode(context, command) ?? {}
    const isUnverified = ({ contact }: Buyer): boolean => contact?.emailStatus === 'unverified'
    const unverified = claimants.filter(isUnverified).sort((a, b) => Number(b.hasBid) - Number(a.hasBid))
    const listed = new Set(
      [...claimants.filter((one) => !isUnverified(one)), ...unverified.slice(0, unverifiedListed)].slice(
        0,
        recordsListed,
      ),
    )
    const ids = claimants.flatMap((one) =>
      listed.has(one) || one.id === command.callerId ? buyers.resolve(one.id) : [],
    )
    const usedBy = ids[0] ?? staffId
    if (mailbox !== undefined && !isRetry && usedBy !== undefined) {
      mailbox.usedBy = usedBy
      mailbox.requestedMs = []
    }
    return { ok: true, type: 'address_proved', buyerIds: [...new Set(ids)], ...(staffId && { staffId }) }
  },
})

export const claimFields = {
  /** The server's time, for `tokensValidAfterMs`. */
  nowMs: count,
  /** Picked at random by the server, so that a retry of this command counts once. */
  attemptId: id(),
  /** The owner also holds a token of this record. */
  hasToken: flag,
  /** Ends earlier tokens even if the address was verified before. */
  endsTokens: optional(mark),
  /** The proof is the invitation that was queued at this time. */
  invitedAtMs: optional(count),
}
type Claim = RecordOf<typeof claimFields>

/** The reply to a retry, or to an invitation that is used up. */
export function judgeRepeatedClaim(
  { lastSignIn }: Buyer,
  { attemptId, invitedAtMs }: Claim,
): Reply | undefined {
  if (lastSignIn?.attemptId === attemptId) return { ok: true, type: 'done' }
  return invitedAtMs !== undefined && invitedAtMs <= (lastSignIn?.atMs ?? 0)
    ? refuse('state_changed')
    : undefined
}

/** `isFirst`: the record's previous user had not proved that they own it. */
export function recordClaim(
  { atMs, state }: ApplyContext,
  buyer: Buyer,
  claim: Claim,
  isFirst: boolean,
): void {
  const { buyers, changes } = state
  const { attemptId, endsTokens, hasToken, invitedAtMs, nowMs } = claim
  buyer.lastSignIn = { atMs: Math.max(atMs, invitedAtMs ?? 0), attemptId }
  changes.touch(buyer)

  if (isFirst || endsTokens) {
    // A merged record's tokens count as issued at its merge, which may be dated slightly ahead.
    const merges = buyers.listFamily(buyer.id).map(({ merged }) => merged?.atMs ?? 0)
    buyers.endTokens(buyer, Math.max(atMs, nowMs, ...merges))
  }
  if ((isFirst && !hasToken) || endsTokens) {
    buyers.removeWebhooks(buyer, atMs)
    if (buyer.mobile?.status === 'alerts_only') buyers.setMobile(buyer, undefined)
  }
}

/** The proven owner of an address says that a record is theirs. */
const claimRecordCommand = declareCommand('claim_record', 513, {
  buyerId: id<SubjectId>(),
  email: text(),
  ...claimFields,
}).as({
  mayRepeat: true,
  run(context, command) {
    const { buyers } = context.state
    const { email, endsTokens, hasToken } = command
    const buyer = buyers.getPresent(command.buyerId)
    const holder = buyers.listFamily(command.buyerId).find(({ contact }) => contact?.email === email)
    if (buyer === undefined || holder === undefined) return refuse('state_changed')
    const repeated = judgeRepeatedClaim(buyer, command)
    if (repeated !== undefined) return repeated

    // Whoever used the record before may have confirmed their own number, which would sign them in again.
    const status = holder.contact?.emailStatus
    const doubtsUser = endsTokens || (status === 'unverified' && !hasToken)
    if (doubtsUser && !buyer.isPhoneListed) buyers.setMobile(buyer, undefined)

    noteSignIn(context.state, buyer, 'email')
    if (holder === buyer) buyers.setBounce(buyer, undefined)
    buyers.setEmailStatus(holder, 'verified')
    recordClaim(context, buyer, command, holder === buyer && status !== 'verified')
    return { ok: true, type: 'done' }
  },
})

export const claimRecordCommands = [proveAddressCommand, claimRecordCommand] as const
