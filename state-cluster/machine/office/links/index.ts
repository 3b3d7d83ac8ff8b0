/**
 * The domain that makes several ids one bidder within a sale: a couple, or two records of one person.
 *
 * Each id keeps its paddle row. The main paddle holds the party's number, status and limit, and is billed for everything.
 * It also swaps two guests' paddles. Source: docs/internals/spec.md COUPLE1 to COUPLE6, GUEST9.
 */

import type { ByType } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { billShared } from '../billing/shared-bills.ts'
import { linkPaddleCommands } from './link-paddles.ts'
import { linkOutboxKinds } from './notices.ts'
import { swapPaddlesCommand } from './swap-paddles.ts'

const commands = [...linkPaddleCommands, swapPaddlesCommand] as const

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const links: Domain = {
  name: 'links',
  firstCode: 544,
  commands,
  outboxKinds: linkOutboxKinds,
  events: { billing: [billShared] },
}
