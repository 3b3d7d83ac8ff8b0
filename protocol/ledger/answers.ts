/**
 * Response schemas of the ledger routes.
 *
 * Hashes are in base64. Checkpoints and receipts are passed unchanged in their text formats. Source:
 * docs/guides/ledger.md.
 */
import { z } from 'zod'
import { auctionView } from '../auctions/auction-view.ts'
import { saleBody } from '../sales/sale-answers.ts'
import { count, currency, instantMs, list, unitPrice } from '../values/fields.ts'

const texts = list(z.string())

/** 200 of GET /ledger. */
export const ledgerBody = z.strictObject({
  policy: z.string().describe('Origins, verifier keys and quorum, as `martillo verify --key` reads them'),
  groups: list(z.strictObject({ group: count, size: count, checkpoint: z.string() })),
  forks: list(z.strictObject({ nodeId: count, checkpoints: texts })).describe(
    'Nodes that signed two different roots for the same size, with both checkpoints',
  ),
})
export type LedgerBody = z.infer<typeof ledgerBody>

/** 200 of GET /ledger/:group/consistency. */
export const consistencyBody = z.strictObject({ proof: texts })
export type ConsistencyBody = z.infer<typeof consistencyBody>

/** 200 of GET /auctions/:id/outcome. */
export const outcomeBody = z.strictObject({
  receipt: z.string().describe("Receipt for the caller's last bid"),
  lost: z
    .strictObject({
      rule: z.string().describe("The rule's number in the specification, such as `BID7`"),
      receipt: z.string().describe('Receipt for the bid or the close that beat it'),
    })
    .exactOptional(),
})
export type OutcomeBody = z.infer<typeof outcomeBody>

const auditNames = z.strictObject({
  people: list(
    z.strictObject({
      id: z.string(),
      name: z.string().exactOptional(),
      isErased: z.literal(true).exactOptional(),
    }),
  ).describe('All invited staff, and for an operator also the other people on this page'),
  sales: list(
    z.strictObject({
      ids: texts.describe('The ids on this page that belong to the sale or standalone auction'),
      title: z.string().exactOptional(),
      currency,
    }),
  ),
})
export type AuditNames = z.infer<typeof auditNames>

/** 200 of GET /ledger/:group/audit/:id. */
export const auditBody = z.strictObject({
  entries: list(z.strictObject({ index: count, leaf: z.string(), secrets: texts, proof: texts })),
  related: list(z.strictObject({ id: z.string(), bidder: z.string().exactOptional() })).describe(
    'Auctions in this timeline: the lots of a sale, the auctions of a bidder, or the auction of an order',
  ),
  next: count.exactOptional(),
  names: auditNames.exactOptional().describe("With `before`: today's names. They are not part of the proof"),
  lines: z
    .record(z.string(), z.string())
    .exactOptional()
    .describe(
      'With `before`, on the first page of group 0: each act in English, by its name, or by its name and mark',
    ),
})
export type AuditBody = z.infer<typeof auditBody>

const versionFacts = {
  version: count,
  at: instantMs,
  reason: z.string().exactOptional().describe('The public reason for the change'),
}

/** 200 of GET /auctions/:id/versions. */
export const versionsBody = z.strictObject({
  versions: list(
    z.strictObject({
      ...versionFacts,
      title: z.string(),
      item: auctionView.shape.item,
      currency,
      openingBid: unitPrice,
      buyNow: unitPrice.exactOptional(),
      multiplier: count.exactOptional(),
    }),
  ),
  next: count.exactOptional(),
})
export type VersionsBody = z.infer<typeof versionsBody>

/** 200 of GET /sales/:id/conditions. */
export const conditionsBody = z.strictObject({
  versions: list(
    z.strictObject({
      ...versionFacts,
      conditions: z.string().exactOptional(),
      charges: saleBody.shape.charges,
    }),
  ),
  next: count.exactOptional(),
})
export type ConditionsBody = z.infer<typeof conditionsBody>

/** 200 of GET /buyers/:id/data. */
export const buyerDataBody = z.strictObject({
  id: z.string(),
  name: z.string().exactOptional().describe('Absent if it was erased or never given'),
  interests: texts,
  webhooks: texts,
})
export type BuyerDataBody = z.infer<typeof buyerDataBody>
