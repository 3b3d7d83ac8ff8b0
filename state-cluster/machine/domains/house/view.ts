/**
 * What others may read of the house as one group has it.
 *
 * Invariant: nothing here changes the state.
 * Source: docs/reference/spec.md HOUSE1, HOUSE2, HOUSE7.
 */
import { added, count, list, mark, message, type ValueOf } from '../../../../lib/wire/codec.ts'
import type { DomainState } from '../../domain.ts'
import { houseSettings } from './commands.ts'
import { revokedSubjects } from './house.ts'

const revokedTokens = message('revoked tokens', {
  /** Of every subject, those issued until then (epoch ms); 0: none. */
  allUntilMs: count,
  subjects: revokedSubjects,
})
/** Tokens that count no more, by the moment of their issue. */
export type RevokedTokens = ValueOf<typeof revokedTokens>

/** The operator's settings, as one group has them. */
export const houseViewCodec = message('house', {
  settings: houseSettings,
  /** Numbers of the features that are on, rising. */
  features: list(count),
  revoked: revokedTokens,
  hasLedger: added(mark),
})
export type HouseView = ValueOf<typeof houseViewCodec>

export function houseView({ group, house, ledger }: DomainState): HouseView {
  const revoked = { allUntilMs: house.revokedAllMs, subjects: house.revoked }
  return {
    settings: house.settings,
    features: group.features,
    revoked,
    ...(ledger.isOpen && { hasLedger: true }),
  }
}
