/**
 * Skips per-bid notifications that the recipient has no way to receive. Other kinds are always queued.
 *
 * Source: docs/internals/spec.md OUTBOX8.
 */

import type { SubjectId } from '../../../../protocol/ids.ts'
import { wantsTexts } from '../../../../protocol/office/text-kinds.ts'
import type { DomainState, OutboxKind } from '../../core/domain.ts'
import { takesMailedAlerts } from './takes-alerts.ts'

export function isWanted(
  state: DomainState,
  kind: OutboxKind,
  owner: { readonly webhooksOnly: boolean },
  recipient: SubjectId,
): boolean {
  if (!owner.webhooksOnly || !state.outbox.isReplaceable(kind)) return true
  const buyer = state.buyers.get(recipient)
  // Only commands of the feature `people` give a buyer an address.
  if (kind === 'OUTBID' && (takesMailedAlerts(buyer?.contact) || wantsTexts(buyer))) return true
  return buyer?.endpoint !== undefined || buyer?.endpoints !== undefined
}
