/** Keeps the platform fee and the independent sellers in the register of consignors. Source: docs/internals/spec.md SELLER1. */

import type { SubjectId } from '../../../protocol/ids.ts'
import type { Commission } from '../../../protocol/office/billing/consignors.ts'
import { platformId, vouchedOrigin } from '../../../protocol/office/billing/marketplace-terms.ts'
import { type Cluster, type Reply, reads } from '../../../state-cluster/index.ts'
import { chooseListedAs } from '../../engine/access/listed-as.ts'
import { type Meters, measureBands, watchSettings } from '../../engine/access/meters.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import { rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { copyRegisterToAll, readConsignors, saveConsignor } from '../directory/consignor-register.ts'
import { isVouched } from '../directory/seller-standings.ts'

const blank = { ownerId: platformId, origin: platformId, names: [], terms: { bands: [] } }

export async function readFee(cluster: Cluster): Promise<Commission | null> {
  const [platform] = await readConsignors(cluster, [platformId])
  return platform?.inMarketplace ? platform.terms : null
}

export async function saveFee(cluster: Cluster, terms: Commission | null): Promise<Reply> {
  const [known] = await readConsignors(cluster, [platformId])
  const version = (known?.version ?? 0) + 1
  return saveConsignor(cluster, {
    ...blank,
    id: platformId,
    version,
    ...(terms && { terms, inMarketplace: true }),
  })
}

/** A seller who already consigns to the auction house keeps that entry, and its terms for those lots. */
export async function saveSeller(
  cluster: Cluster,
  id: SubjectId,
  { name, vouched }: { readonly name: string; readonly vouched?: boolean },
): Promise<Reply> {
  const [known] = await readConsignors(cluster, [id])
  const version = (known?.version ?? 0) + 1
  const entry = { ...(known ?? blank), id, version, names: [name], inMarketplace: true as const }
  if (vouched === undefined || vouched === isVouched(entry)) return saveConsignor(cluster, entry)
  return saveConsignor(cluster, { ...entry, origin: vouched ? vouchedOrigin : platformId })
}

/** What the audit events of these two changes record. */
export const marketplaceMeters = {
  'platform-fee': watchSettings(async ({ cluster }) => {
    const fee = await readFee(cluster)
    return fee === null ? {} : { ...measureBands('platformFee', fee.bands), platformFeeMinimum: fee.minimum }
  }),
  seller: watchSettings(async ({ cluster }, { subject }) => {
    const [entry] = await readConsignors(cluster, [subject as SubjectId])
    return entry === undefined ? {} : { name: entry.names[0], vouched: isVouched(entry) }
  }),
} satisfies Partial<Meters>

/** Call before the caller creates a listing of their own. Resolves with a refusal if they could not be paid. */
export async function enrolCaller(call: Call): Promise<HttpAnswer | undefined> {
  const caller = identityOf(call)
  return chooseListedAs(caller) === 'house' ? undefined : await enrolSeller(call.cluster, subjectOf(caller))
}

/** Enters an independent seller in the register, if there is a fee. */
export async function enrolSeller(cluster: Cluster, subject: SubjectId): Promise<HttpAnswer | undefined> {
  if ((await readFee(cluster)) === null) return undefined
  const [known] = await readConsignors(cluster, [subject])
  if (known?.inMarketplace) {
    await copyRegisterToAll(cluster)
    return undefined
  }
  const name = known?.names[0] ?? (await cluster.read(reads.person, { buyerId: subject }))?.name ?? subject
  const reply = await saveSeller(cluster, subject, { name })
  // A concurrent listing has entered the seller.
  if (reply.ok || reply.code === 'state_changed') return undefined
  return rejectionAnswer(reply, {
    details: { limit_exceeded: 'the marketplace cannot take another seller: ask its operator' },
  })
}
