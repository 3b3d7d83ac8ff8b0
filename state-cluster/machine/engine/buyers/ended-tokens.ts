/** The read with which servers follow `tokensValidAfterMs` of all buyers, so that checking a token needs no read. */
import { added, count, id, list, message, optional, pair, record, text } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { mergeAfter } from '../../core/ordered-set.ts'
import { readOfGroup } from '../../core/read.ts'
import { formatEndedKey, timeDigits } from './directory.ts'
import { sparedSessionsCodec } from './sign-ins.ts'

const endedPerRead = 2_000

/**
 * Buyers whose tokens were ended at or after `fromMs`, in order of that time. Continue with `next` as `after` until it is
 * absent. Tokens are never ended before the entry's timestamp, so a later read from `asOfMs` finds all that are new.
 */
export const endedTokens = readOfGroup({
  code: 38,
  args: record('ended tokens', { fromMs: count, after: optional(text(160)) }),
  answer: message('page of ended tokens', {
    ended: list(pair(id<SubjectId>(), count)),
    next: optional(text()),
    asOfMs: count,
    /** The number of merges, if there are any, so that servers need not poll them separately. */
    mergeCount: added(count),
    /** The exceptions to `ended`. */
    spared: added(list(pair(id<SubjectId>(), sparedSessionsCodec))),
  }),
  scope: () => 'first',
  dependsOn: () => [keys.people],
  run({ state }, { after, fromMs }) {
    const keys = mergeAfter([state.buyers.ended], after ?? formatEndedKey(fromMs), endedPerRead)
    const next = keys[endedPerRead - 1]
    const ended = keys.map(
      (key) => [key.slice(timeDigits) as SubjectId, Number(key.slice(0, timeDigits))] as const,
    )
    const spared = ended.flatMap(([buyerId]) => {
      const sessions = state.buyers.get(buyerId)?.spared
      return sessions === undefined ? [] : [[buyerId, sessions] as const]
    })
    return {
      ended,
      ...(spared.length > 0 && { spared }),
      ...(next !== undefined && { next }),
      asOfMs: state.group.lastAtMs,
      ...(state.buyers.mergedRecords.length > 0 && { mergeCount: state.buyers.mergedRecords.length }),
    }
  },
})
