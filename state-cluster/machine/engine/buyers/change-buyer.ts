/**
 * change_buyer, keep_buyer and watch_lot: changes to an existing buyer's record.
 *
 * change_buyer replies: done · terms_invalid (also for an unknown buyer) · state_changed. keep_buyer replies: done.
 * watch_lot replies: done · terms_invalid · limit_exceeded. Events and outbox entries: none. The server decides who may ask.
 * Source: docs/reference/spec.md BUYER8, BUYER12, BUYER13.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { ChangeBuyer, KeepBuyer, WatchLot } from './commands.ts'
import { isValidContact } from './contact.ts'

const done: Reply = { ok: true, type: 'done' }

export function changeBuyer({ state }: ApplyContext, command: ChangeBuyer): Reply {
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
  const { email, emailStatus } = buyer.contact ?? {}
  if (command.keepsVerified && emailStatus === 'verified' && (command.email ?? email) !== email)
    return refuse('state_changed')

  if (command.seat !== undefined) buyers.seat(buyer, command.seat)
  if (name !== undefined) buyers.rename(buyer, name)
  buyers.changeContact(buyer, command)
  if (mailOptOut !== undefined) buyers.setMailOptOut(buyer, mailOptOut)
  if (vouchFor !== undefined) buyers.vouch(buyer)
  return done
}

export function keepBuyer({ state }: ApplyContext, { buyerId }: KeepBuyer): Reply {
  const buyer = state.buyers.get(buyerId)
  if (buyer !== undefined) state.buyers.keep(buyer)
  return done
}

export function watchLot({ state }: ApplyContext, { auctionId, buyerId, isWatching }: WatchLot): Reply {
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
}
