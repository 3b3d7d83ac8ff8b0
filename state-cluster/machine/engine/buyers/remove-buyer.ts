/**
 * remove_buyer and finish_erasure: forget a buyer's name, contact details, interests, watch list and webhooks.
 *
 * Replies: done, also for an unknown buyer. Events and outbox entries: none. The server decides who may ask.
 *
 * Invariant: bids stay as they are; the id of a buyer that has bid or is kept is never given to another.
 * Source: docs/internals/spec.md BUYER7, BUYER14.
 */

import { added, id, mark } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import { dropEmpty, nameKey, type RetainedDetails } from './contact.ts'

/** Limits the work of one command. */
const duplicatesPerRemoval = 100

/** Erases a buyer. Idempotent. */
const removeBuyerCommand = declareCommand('remove_buyer', 33, {
  buyerId: id<SubjectId>(),
  /** Retains the name and contact details, for collecting an unpaid purchase only, until `finish_erasure`. */
  retainsDetails: added(mark),
}).as({
  mayRepeat: true,
  run({ state: { buyers, group } }, command) {
    const buyer = buyers.get(buyers.resolve(command.buyerId))
    if (buyer === undefined) return { ok: true, type: 'done' }
    if (command.retainsDetails === undefined) buyers.retain(buyer, undefined)
    else if (!buyer.isRemoved && buyer.retained === undefined) {
      // Details retained earlier stay, so a debtor cannot replace them by registering again.
      const { email, phone, postalAddress } = buyer.contact ?? {}
      buyers.retain(buyer, dropEmpty<RetainedDetails>({ name: buyer.name, email, phone, postalAddress }))
    }
    if (buyer.contact?.emailStatus === 'verified') {
      // The proven owner of the address is leaving, so it also goes from registrations that were never used.
      const claimants = buyers.addresses.claimants(buyer.contact.email ?? '').slice(0, duplicatesPerRemoval)
      // A record under another name is somebody else who shares the address.
      const isOwn = (name: string): boolean =>
        !group.has('one_account') || nameKey(name) === nameKey(buyer.name)
      for (const other of claimants)
        if (other.isIdle && isOwn(other.name)) buyers.changeContact(other, { email: '' })
    }
    if (!buyer.isRemoved) buyers.remove(buyer)
    return { ok: true, type: 'done' }
  },
})

/** Forgets the details that `remove_buyer` retained. A buyer who has registered again stays. Idempotent. */
const finishErasureCommand = declareCommand('finish_erasure', 42, { buyerId: id<SubjectId>() }).as({
  mayRepeat: true,
  run({ state: { buyers } }, { buyerId }) {
    const buyer = buyers.get(buyerId)
    if (buyer !== undefined) buyers.retain(buyer, undefined)
    return { ok: true, type: 'done' }
  },
})

export const removeBuyerCommands = [removeBuyerCommand, finishErasureCommand] as const
