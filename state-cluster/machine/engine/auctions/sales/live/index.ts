/**
 * The domain of the desk: the hammer and written bids. It has no rows, because lots and bidders hold its state.
 *
 * Source: docs/reference/spec.md LIVE5 to LIVE10.
 */
import type { Variant } from '../../../../../../lib/wire/codec.ts'
import type { ApplyContext, Command, CommandDefinition, Domain, Reply } from '../../../../core/domain.ts'
import type { FeatureName } from '../../../../core/features.ts'
import * as commands from './commands.ts'
import { hammerLot, passLot } from './hammer.ts'
import { enterWrittenBid, withdrawWrittenBid } from './written-bids.ts'

declare module '../../../../core/domain.ts' {
  interface RejectionTypes {
    readonly paddle_needed: true
    readonly reserve_not_met: true
    readonly would_lower: true
  }
}

/**
 * Defines a staff command on a lot, with duplicate detection. The request is not recorded in the lot's row, because
 * the lot may be archived. An old retry is never run again: it could undo a later decision.
 */
export function defineStaffCommand<C extends Command>(
  command: Variant<C>,
  run: (context: ApplyContext, command: C) => Reply,
  fields: readonly (keyof C)[],
  feature: FeatureName = 'sale_day',
): CommandDefinition<C> {
  const content = (one: C) => fields.map((name) => (one[name] ?? null) as string | number | boolean | null)
  const request = {
    content,
    isOwnRow: false,
    lastReply: () => undefined,
    noteLast: () => undefined,
    wasNeverAccepted: () => false,
  }
  return { ...command, run, request, feature: () => feature }
}

export const liveSales: Domain = {
  name: 'live sales',
  firstCode: 320,
  commands: [
    defineStaffCommand(commands.hammerLot, hammerLot, ['auctionId', 'paddle', 'belowReserve']),
    defineStaffCommand(commands.passLot, passLot, ['auctionId']),
    defineStaffCommand(commands.enterWrittenBid, enterWrittenBid, [
      'auctionId',
      'paddle',
      'kind',
      'amount',
      'mayLower',
    ]),
    defineStaffCommand(commands.withdrawWrittenBid, withdrawWrittenBid, ['auctionId', 'paddle']),
  ],
  // A retry may succeed, because bids, reserves and maxima change.
  rejections: {
    paddle_needed: { code: 320, mayTurn: true },
    reserve_not_met: { code: 321, mayTurn: true },
    would_lower: { code: 322, mayTurn: true },
  },
}
