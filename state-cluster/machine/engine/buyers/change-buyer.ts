/**
 * change_buyer, keep_buyer and watch_lot: changes to an existing buyer's record.
 *
 * change_buyer replies: done · terms_invalid (also for an unknown buyer) · state_changed. keep_buyer replies: done.
 * watch_lot replies: done · terms_invalid · limit_exceeded. Events: none. Outbox entries: ACCOUNT_WARNING.
 * The server decides who may ask.
 * Source: docs/internals/spec.md BUYER8, BUYER12, BUYER13.
 */

import { added, flag, id, mark, text } from '../../../../lib/wire/codec.ts'
import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import { ownToken } from './commands.ts'
import { contactChange, isValidContact } from './contact.ts'
import { doorChangeCodec } from './door-change.ts'
import { warnOfChange } from './queue-warnings.ts'
import { seatCodec } from './seats.ts'
import { warningRequest } from './warning.ts'
import { correctContact } from './ways-in.ts'

const done: Reply = { ok: true, type: 'done' }

/** Changes the fields that are present. Idempotent. */
const changeBuyerCommand = declareCommand('change_buyer', 37, {
  buyerId: id<SubjectId>(),
  name: added(text()),
  ...contactChange,
  mailOptOut: added(flag),
  /** Staff vouch for this address. `state_changed` if the buyer has a different one after the change. */
  vouchFor: added(text()),
  /** `state_changed` unless this staff member added the buyer, and the buyer has never signed in with a code. */
  onlyIfAddedBy: added(id<SubjectId>()),
  ...ownToken,
  seat: added(seatCodec),
  /** `state_changed` if `email` would replace a verified address. */
  keepsVerified: added(mark),
  /** Replaces what the record remembers of a check-in. */
  doorChange: added(doorChangeCodec),
  /** Staff entered `phone` while the record had no user, so it signs in like a number from the guest list. */
  listsPhone: added(mark),
  ...warningRequest,
}).as({
  mayRepeat: true,
  run(context, command) {
    const { state } = context
    const { buyers, limits } = state
    const { mailOptOut, name, onlyIfAddedBy, vouchFor } = command
    const buyer = buyers.getPresent(command.buyerId)
    const isName = name === undefined || (name.length > 0 && name.length <= limits.nameLengthMax)
    if (buyer === undefined || !isName || !isValidContact(command)) return refuse('terms_invalid')
    const isOldToken = buyer.id !== command.buyerId && command.tokenIssuedAtMs !== undefined
    if (isOldToken || buyer.hasEndedToken(command.tokenIssuedAtMs)) return refuse('state_changed')
    const isManaged = buyer.addedBy === onlyIfAddedBy && buyer.tokensValidAfterMs === undefined
    if (onlyIfAddedBy !== undefined && !isManaged) return refuse('state_changed')
    if (vouchFor !== undefined && (vouchFor === '' || vouchFor !== (command.email ?? buyer.contact?.email)))
      return refuse('state_changed')
    const before = buyer.contact
    const { email, emailStatus } = before ?? {}
    if (command.keepsVerified && emailStatus === 'verified' && (command.email ?? email) !== email)
      return refuse('state_changed')

    if (command.seat !== undefined) buyers.seat(buyer, command.seat)
    if (command.doorChange !== undefined) buyers.noteDoorChange(buyer, command.doorChange)
    if (name !== undefined) buyers.rename(buyer, name)
    if (command.tokenIssuedAtMs === undefined) correctContact(context, buyer, command)
    else buyers.changeContact(buyer, command)
    if (command.listsPhone) buyers.markPhoneListed(buyer)
    if (mailOptOut !== undefined) buyers.setMailOptOut(buyer, mailOptOut)
    if (vouchFor !== undefined) buyers.vouch(buyer)
    warnOfChange(context, buyer, before, command.warns)
    return done
  },
})

/** Protects the buyer from eviction and expiry. Idempotent. */
const keepBuyerCommand = declareCommand('keep_buyer', 38, { buyerId: id<SubjectId>() }).as({
  mayRepeat: true,
  run({ state }, { buyerId }) {
    const buyer = state.buyers.get(buyerId)
    if (buyer !== undefined) state.buyers.keep(buyer)
    return done
  },
})

/** Adds a lot to a buyer's watch list, or removes it. Idempotent. */
const watchLotCommand = declareCommand('watch_lot', 41, {
  buyerId: id<SubjectId>(),
  auctionId: id<AuctionId>(),
  isWatching: flag,
}).as({
  mayRepeat: true,
  run({ state }, { auctionId, buyerId, isWatching }) {
    const { buyers, limits } = state
    const buyer = buyers.getPresent(buyerId)
    if (buyer === undefined) return refuse('terms_invalid')
    if (!isWatching) buyers.unwatch(buyer, auctionId)
    else if (!buyers.watches.has(auctionId, buyer.id)) {
      if ((buyer.watching?.length ?? 0) >= limits.watchedLotsMax || buyers.watches.size >= limits.watchesMax)
        return refuse('limit_exceeded')
      buyers.watch(buyer, auctionId)
    }
    return done
  },
})

export const changeBuyerCommands = [changeBuyerCommand, keepBuyerCommand, watchLotCommand] as const
