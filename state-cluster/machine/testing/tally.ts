/**
 * A minimal example domain for tests: one number, at most 100, that requests add to.
 *
 * It has every part that a domain needs (domain.ts). Its types are not registered globally, because only a
 * test uses it.
 */
import { count, type Plain, variant } from '../../../lib/wire/codec.ts'
import { Stored } from '../core/changes.ts'
import type { ApplyContext } from '../core/domain.ts'
import { accepted, type Domain, type Reply } from '../core/domain.ts'
import { requested, resent } from '../core/requested.ts'
import type { State } from '../state.ts'

const totalMax = 100

export class Tally extends Stored {
  total = 0

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return 255
  }

  rowKey(): string {
    return 'tally'
  }

  rowValue(): readonly Plain[] {
    return [this.total]
  }
}

const tallyOf = (state: object): Tally => (state as { readonly tally: Tally }).tally

function addToTally({ state }: ApplyContext, { by }: { readonly by: number }): Reply {
  const tally = tallyOf(state)
  if (tally.total + by > totalMax) return { ok: false, code: 'tally_full' as never }
  tally.total += by
  state.changes.touch(tally)
  return { ok: true, type: 'tally', total: tally.total } as never
}

export const tally = {
  name: 'tally',
  firstCode: 1008,
  commands: [
    {
      ...variant('add_to_tally', 1008, { ...requested, by: count, ...resent }),
      run: addToTally,
      request: {
        content: ({ by }: { readonly by: number }) => [by],
        isOwnRow: false,
        lastReply: () => undefined,
        noteLast: () => undefined,
        wasNeverAccepted: () => true,
      },
    },
  ],
  replies: [accepted('tally', 1008, { total: count })],
  rejections: { tally_full: { code: 1008, mayTurn: true } },
  parts: () => ({ tally: new Tally() }),
  rowKinds: [255],
  rows: (state: State) => (tallyOf(state).flags === 0 ? [] : [tallyOf(state)]),
  loader: (state: State) => ({
    load({ value }: { readonly value: readonly unknown[] }) {
      tallyOf(state).total = count.decode(value[0])
      state.changes.load(tallyOf(state))
      return true
    },
    finish: () => [],
  }),
  violations: (state: State) => (tallyOf(state).total > totalMax ? ['the tally is above its bound'] : []),
} as unknown as Domain
