/**
 * The buyers domain: registered people, their interests and their webhooks.
 *
 * All buyers are stored in the cluster's first Raft group.
 * Source: docs/internals/spec.md BUYER1 to BUYER7.
 */
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { ByType } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { buyerKind, buyerOf } from './buyer.ts'
import { Buyers } from './buyers.ts'
import { changeBuyerCommands } from './change-buyer.ts'
import { buyerRegistered, codeSet, codeTried } from './commands.ts'
import { mailCommands, mailOutboxKinds } from './mail.ts'
import { Mailboxes, mailboxKind } from './mailboxes.ts'
import { noteBidderCommand } from './note-bidder.ts'
import { registerBuyerCommand } from './register-buyer.ts'
import { removeBuyerCommands } from './remove-buyer.ts'
import { setEndpointCommands } from './set-endpoint.ts'
import { signInCodeCommands } from './sign-in-codes.ts'
import { Tags } from './tags.ts'
import { violationsOfBuyers } from './violations.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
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

const commands = [
  registerBuyerCommand,
  ...removeBuyerCommands,
  noteBidderCommand,
  ...setEndpointCommands,
  ...changeBuyerCommands,
  ...signInCodeCommands,
  ...mailCommands,
] as const

export const buyers: Domain = {
  name: 'buyers',
  firstCode: 32,
  commands,
  replies: [buyerRegistered, codeSet, codeTried],
  streams: { account: { code: 32, key: 'bidderId', audience: 'subject' } },
  outboxKinds: {
    MATCHING_AUCTIONS: { code: 32, isReplaceable: true, isDroppable: false },
    ...mailOutboxKinds,
  },
  parts({ changes, group }) {
    const tags = new Tags()
    const mailboxes = new Mailboxes(changes)
    return { tags, mailboxes, buyers: new Buyers({ changes, group }, tags, mailboxes) }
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
