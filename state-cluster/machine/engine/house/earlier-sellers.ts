/**
 * What a group knows about the listings from before the feature `own_sales`, which do not say whose they are.
 *
 * note_own_seller: remembers that a subject is an operator, or that the identity provider's sellers are staff. The server
 * decides who may send it. Replies: done. Events: none.
 *
 * Source: docs/internals/spec.md SELLER11.
 */
import { id, mark, optional } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { declareCommand } from '../../core/command.ts'
import type { ApplyContext } from '../../core/domain.ts'
import { keys } from '../../core/keys.ts'

/** How long an earlier listing keeps the powers of staff in a house without a fee. */
const earlierTrustMs = 30 * 86_400_000

/** They are stored in one row. A house with more operators vouches for the others. */
const operatorsMax = 1_000

/** Call when the feature is switched on. */
export function startEarlierTrust({ atMs, state: { house } }: ApplyContext): void {
  house.earlierSellers = { trustedUntilMs: atMs + earlierTrustMs, operatorIds: [] }
}

export const noteOwnSellerCommand = declareCommand('note_own_seller', 23, {
  operatorId: optional(id<SubjectId>()),
  isProviderStaff: optional(mark),
}).as({
  mayRepeat: true,
  run({ state: { changes, house } }, { isProviderStaff, operatorId }) {
    const known = house.earlierSellers ?? { trustedUntilMs: 0, operatorIds: [] }
    const { operatorIds } = known
    const isNew =
      operatorId !== undefined && !operatorIds.includes(operatorId) && operatorIds.length < operatorsMax

    house.earlierSellers = {
      ...known,
      ...(isNew && { operatorIds: [...operatorIds, operatorId] }),
      ...(isProviderStaff && { isProviderStaff }),
    }
    changes.touchQuietly(house)
    changes.keys.add(keys.access)
    return { ok: true, type: 'done' }
  },
})
