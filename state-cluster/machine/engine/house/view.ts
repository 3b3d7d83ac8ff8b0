/**
 * The view of one group's deployment-wide state: settings, features and revoked tokens.
 *
 * Source: docs/internals/spec.md HOUSE1, HOUSE2, HOUSE7.
 */
import { added, count, flag, list, mark, message, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { DomainState } from '../../core/domain.ts'
import { houseSettings } from './commands.ts'
import { earlierSellersShape, revokedSubjects, signOuts } from './house.ts'

const revokedTokens = message('revoked tokens', {
  /** All tokens issued up to this time (epoch ms) are revoked; 0 if none are. */
  allUntilMs: count,
  subjects: revokedSubjects,
  signOuts: added(signOuts),
})
/** The revoked tokens, identified by their time of issue. */
export type RevokedTokens = ValueOf<typeof revokedTokens>

/** The operator's settings, as one group has them. */
export const houseViewCodec = message('house', {
  settings: houseSettings,
  /** Numbers of the features that are on, rising. */
  features: list(count),
  revoked: revokedTokens,
  hasLedger: added(mark),
  earlierSellers: added(message('earlier sellers', { ...earlierSellersShape, isTrusted: flag })),
})
export type HouseView = ValueOf<typeof houseViewCodec>

export function houseView({ group, house, ledger }: DomainState): HouseView {
  const { earlierSellers } = house
  const revoked = {
    allUntilMs: house.revokedAllMs,
    subjects: house.revoked,
    ...(house.signOuts && { signOuts: house.signOuts }),
  }
  return {
    settings: house.settings,
    features: group.features,
    revoked,
    ...(ledger.isOpen && { hasLedger: true }),
    ...(earlierSellers && {
      earlierSellers: { ...earlierSellers, isTrusted: group.lastAtMs < earlierSellers.trustedUntilMs },
    }),
  }
}
