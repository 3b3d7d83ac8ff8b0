/**
 * set_consignor: enters or changes a consignor in the register, or in a group's copy of it. The server decides who may send it.
 *
 * Replies: done · terms_invalid · state_changed · limit_exceeded · consignor_exists, checked in this order. Events: those of
 * link.ts, for sold lots that do not follow the consignor.
 *
 * Source: docs/internals/spec.md CONSIGN1, CONSIGN9, CONSIGN11, CONSIGN12.
 */

import { mark, optional } from '../../../../../lib/wire/codec.ts'
import { chargesFault, noCharges } from '../../../../../protocol/sales/charges.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { refuse } from '../../../core/refuse.ts'
import { bindLot, listLotsNaming } from './bind-lots.ts'
import { movePurchases } from './link.ts'
import { alignText } from './lot-texts.ts'
import { type Consignor, consignorRecord } from './register.ts'

const done = { ok: true, type: 'done' } as const
const spell = (consignor: Consignor): string => JSON.stringify(consignorRecord.encode(consignor))

function save(context: ApplyContext, consignor: Consignor): void {
  const { state } = context
  const { consignors, privates } = state
  const lotIds = listLotsNaming(state, consignor)
  const unboundIds = lotIds.filter((lotId) => privates.findBoundConsignor(lotId) === undefined)
  context.searched(state.group.has('counted_book') ? lotIds.length : unboundIds.length)
  for (const lotId of unboundIds) bindLot(state, lotId, consignor.ownerId)

  consignors.set(consignor)

  const leftIds = new Set(consignor.leftLotIds)
  for (const lotId of lotIds) {
    // Somebody may have given the lot to another consignor since staff were asked.
    if (leftIds.has(lotId) && privates.findBoundConsignor(lotId) === consignor.id) {
      privates.unbindConsignor(lotId)
      movePurchases(context, lotId)
    } else alignText(state, lotId)
  }
}

/** `isCopy`: the first group has already accepted this version. */
export const setConsignorCommand = declareCommand('set_consignor', 288, {
  consignor: consignorRecord,
  isCopy: optional(mark),
}).as({
  mayRepeat: true,
  feature: ({ consignor }) => consignor.leftLotIds && 'counted_book',
  run(context, { consignor, isCopy }) {
    const { consignors, limits } = context.state
    const { id, inMarketplace, ownerId, terms, version } = consignor
    if (version > 2 ** 32 || chargesFault({ ...noCharges, premium: terms.bands }) !== undefined)
      return refuse('terms_invalid')
    const known = consignors.get(id)
    const knownVersion = known?.version ?? 0
    if (isCopy) {
      if (version > knownVersion) save(context, consignor)
      return done
    }
    if (known !== undefined && spell(known) === spell(consignor)) return done
    if (version !== knownVersion + 1) return refuse('state_changed')
    const isFull =
      consignors.size >= limits.consignorsMax ||
      (!inMarketplace &&
        ownerId !== undefined &&
        consignors.countOf(ownerId) >= limits.consignorsPerSellerMax)
    if (known === undefined && isFull) return refuse('limit_exceeded')
    // No lot names a marketplace's seller, so two of them may have one name.
    const field = inMarketplace ? undefined : consignors.findClash(consignor)
    if (field !== undefined) return { ok: false, code: 'consignor_exists', field }
    save(context, consignor)
    return done
  },
})
