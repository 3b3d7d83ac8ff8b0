/**
 * The domain of notices of matching auctions. Its state is in the buyers' rows, in the first group.
 *
 * Source: docs/internals/spec.md MATCH1 to MATCH10.
 */
import type { ByType } from '../../core/command.ts'
import type { Domain, DomainState } from '../../core/domain.ts'
import type { InterestNotices } from '../../engine/buyers/interests.ts'
import { interestCommands } from './commands.ts'
import { dropWaiting, shiftTimes } from './notices.ts'

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof interestCommands> {}
  interface OutboxKinds {
    readonly NEW_MATCHES: true
    readonly MATCH_MAIL: true
    readonly MATCH_PUSH: true
    readonly MATCH_CORRECTION: true
  }
}

function changeAll({ buyers }: DomainState, change: (notices: InterestNotices) => InterestNotices): void {
  for (const buyer of buyers.sorted())
    if (buyer.interestNotices !== undefined) buyers.setInterestNotices(buyer, change(buyer.interestNotices))
}

export const interests: Domain = {
  name: 'interests',
  firstCode: 864,
  commands: interestCommands,
  outboxKinds: {
    NEW_MATCHES: { code: 864, isReplaceable: false, isDroppable: false },
    // A notice can wait a day for the quota, and no other news of its sale may wait behind it.
    MATCH_MAIL: { code: 865, isReplaceable: false, isDroppable: false, isUnordered: true },
    MATCH_PUSH: { code: 866, isReplaceable: false, isDroppable: false, isUnordered: true },
    MATCH_CORRECTION: { code: 867, isReplaceable: false, isDroppable: false, isUnordered: true },
  },
  shiftClock({ atMs, state }, fromMs) {
    if (!state.group.has('interest_notices')) return
    changeAll(state, (notices) => shiftTimes(notices, (ms) => Math.max(0, atMs - Math.max(0, fromMs - ms))))
  },
  /** The notices that wait in a backup have probably been sent since. */
  beginTimeline({ state }) {
    if (!state.group.has('interest_notices')) return
    changeAll(state, dropWaiting)
    state.house.restoredOutboxPosition = state.group.outboxEntriesMade
    state.changes.touch(state.house)
  },
}
