/**
 * The domain of the desk: the hammer and written bids. It has no rows, because lots and bidders hold its state.
 *
 * Source: docs/internals/spec.md LIVE5 to LIVE10.
 */

import type { ByType } from '../../../../core/command.ts'
import type { Domain } from '../../../../core/domain.ts'
import { callOutboxKinds } from './call-notices.ts'
import { hammerCommands } from './hammer.ts'
import { writtenBidCommands } from './written-bids.ts'

declare module '../../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface RejectionTypes {
    readonly paddle_needed: true
    readonly reserve_not_met: true
    readonly would_lower: true
    readonly would_void: true
    readonly multiplier_mismatch: true
  }
}

const commands = [...hammerCommands, ...writtenBidCommands] as const

export const liveSales: Domain = {
  name: 'live sales',
  firstCode: 320,
  commands,
  outboxKinds: callOutboxKinds,
  // A retry may succeed, because bids, reserves and maxima change.
  rejections: {
    paddle_needed: { code: 320, mayTurn: true },
    reserve_not_met: { code: 321, mayTurn: true },
    would_lower: { code: 322, mayTurn: true },
    multiplier_mismatch: { code: 327, mayTurn: true },
    would_void: { code: 328, mayTurn: true },
  },
}
