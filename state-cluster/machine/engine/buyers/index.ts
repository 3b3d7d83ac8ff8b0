/**
 * The buyers domain: registered people, their interests and their webhooks.
 *
 * All buyers are stored in the cluster's first Raft group.
 * Source: docs/reference/spec.md BUYER1 to BUYER7.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { Domain } from '../../core/domain.ts'
import { Buyers, buyerKind, buyerOf } from './buyers.ts'
import { changeBuyer, keepBuyer, watchLot } from './change-buyer.ts'
import * as commands from './commands.ts'
import { mailCommands, mailOutboxKinds } from './mail.ts'
import { Mailboxes, mailboxKind } from './mailboxes.ts'
import { noteBidder } from './note-bidder.ts'
import { hasPeopleFields, registerBuyer, registerBuyerRequest } from './register-buyer.ts'
import { finishErasure, removeBuyer } from './remove-buyer.ts'
import { removeEndpoint, setEndpoint } from './set-endpoint.ts'
import { setSignInCode, trySignInCode } from './sign-in-codes.ts'
import { Tags } from './tags.ts'
import { violationsOfBuyers } from './violations.ts'

declare module '../../core/domain.ts' {
  interface StreamKinds {
    /** The stream of one subject's private events. */
    readonly account: true
  }
  interface StateParts {
    readonly buyers: Buyers
    readonly mailboxes: Mailboxes
    readonly tags: Tags
  }
}

const ofPeople = { mayRepeat: true as const, feature: () => 'people' as const }

export const buyers: Domain = {
  name: 'buyers',
  firstCode: 32,
  commands: [
    {
      ...commands.registerBuyer,
      run: registerBuyer,
      request: registerBuyerRequest,
      feature: (command: commands.RegisterBuyer) =>
        hasPeopleFields(command) || command.tokenIssuedAtMs !== undefined ? 'people' : undefined,
    },
    {
      ...commands.removeBuyer,
      run: removeBuyer,
      mayRepeat: true,
      feature: ({ retainsDetails }: commands.RemoveBuyer) => (retainsDetails ? 'people' : undefined),
    },
    { ...commands.noteBidder, run: noteBidder, mayRepeat: true },
    {
      ...commands.setEndpoint,
      mayRepeat: true,
      run: setEndpoint,
      feature: ({ tokenIssuedAtMs }: commands.SetEndpoint) =>
        tokenIssuedAtMs === undefined ? 'webhook_endpoints' : 'people',
    },
    { ...commands.removeEndpoint, mayRepeat: true, run: removeEndpoint, feature: () => 'webhook_endpoints' },
    {
      ...commands.changeBuyer,
      ...ofPeople,
      run: changeBuyer,
      feature: ({ keepsVerified, seat }: commands.ChangeBuyer) =>
        seat || keepsVerified ? 'working_lists' : 'people',
    },
    { ...commands.keepBuyer, ...ofPeople, run: keepBuyer },
    {
      ...commands.setSignInCode,
      mayRepeat: true,
      run: setSignInCode,
      feature: ({ forStaff }: commands.SetSignInCode) =>
        forStaff === undefined ? 'people' : 'payment_modes',
    },
    { ...commands.trySignInCode, ...ofPeople, run: trySignInCode },
    { ...commands.watchLot, ...ofPeople, run: watchLot },
    { ...commands.finishErasure, ...ofPeople, run: finishErasure },
    ...mailCommands,
  ],
  replies: [commands.buyerRegistered, commands.codeSet, commands.codeTried],
  streams: { account: { code: 32, key: 'bidderId', audience: 'subject' } },
  outboxKinds: {
    MATCHING_AUCTIONS: { code: 32, isReplaceable: true, isDroppable: false },
    ...mailOutboxKinds,
  },
  parts({ changes }) {
    const tags = new Tags()
    const mailboxes = new Mailboxes(changes)
    return { tags, mailboxes, buyers: new Buyers(changes, tags, mailboxes) }
  },
  rowKinds: [buyerKind, mailboxKind],
  rows: ({ buyers, mailboxes }) => [...buyers.sorted(), ...mailboxes.sorted()],
  loader: ({ buyers, mailboxes }) => ({
    load({ key, kind, value }) {
      if (kind === mailboxKind) mailboxes.load(key, value)
      else buyers.load(buyerOf(key as SubjectId, value))
      return true
    },
    finish: () => [],
  }),
  shiftClock({ atMs, state }, fromMs) {
    state.buyers.shift(fromMs, atMs, state.limits.requestWindowMs)
    state.mailboxes.shift(fromMs, atMs)
  },
  beginTimeline({ state }) {
    state.mailboxes.voidCodes()
  },
  violations: violationsOfBuyers,
}
