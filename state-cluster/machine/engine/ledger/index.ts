/**
 * The ledger domain, which marks where the ledger starts and writes the extra records that an audit needs.
 *
 * No auction rule or reply depends on it.
 * Source: docs/guides/ledger.md; docs/internals/spec.md LEDGER1, LEDGER4.
 */

import type { ByType } from '../../core/command.ts'
import type { Domain } from '../../core/domain.ts'
import { conditionsEvents, dossierEvents, trailEvents } from './events.ts'
import { LedgerOpening, openingKind, openLedgerCommand } from './opening.ts'
import { recordEntry } from './records.ts'

const commands = [openLedgerCommand] as const

declare module '../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
}

export const ledger: Domain = {
  name: 'ledger',
  firstCode: 176,
  commands,
  streams: {
    dossier: { code: 176, key: 'auctionId', audience: 'house' },
    trail: { code: 177, key: 'trailId', audience: 'house' },
    conditions: { code: 178, key: 'saleId', audience: 'house' },
  },
  events: { dossier: dossierEvents, trail: trailEvents, conditions: conditionsEvents },
  // One entry for each correction, whoever has bid. The publisher finds the earlier bidders and mails them.
  outboxKinds: {
    LOT_CORRECTED: { code: 176, isReplaceable: false, isDroppable: false },
    CONDITIONS_CORRECTED: { code: 177, isReplaceable: false, isDroppable: false },
  },
  parts: () => ({ ledger: new LedgerOpening() }),
  rowKinds: [openingKind],
  rows: (state) => (state.ledger.isOpen ? [state.ledger] : []),
  loader: (state) => ({
    load({ value }) {
      state.ledger.load(value)
      state.changes.load(state.ledger)
      return true
    },
    finish: () => [],
  }),
  endEntry: recordEntry,
}
