/**
 * The entry point of the state cluster for the server's office: all that the engine has, and the office's reads, views and sums.
 *
 * Source: docs/internals/office.md.
 */

export * from './engine.ts'
export type * from './machine/index.ts'
export {
  addShares,
  findTaxBase,
  formatNumber,
  isOfferKind,
  messagesPerNote,
  namesKept,
  packedLotsLength,
  packLots,
  payersPerIssue,
  reads,
  reopenedReason,
  sumClearing,
  sumNet,
  sumShares,
  toShare,
} from './machine/index.ts'
