/**
 * The domain that prepares and corrects a sale: drafts, publishing, edits of the sale, and the private fields of lots.
 *
 * Source: docs/internals/spec.md DRAFT1 to DRAFT6.
 */

import type { AuctionId } from '../../../../../../protocol/ids.ts'
import type { ByType } from '../../../../core/command.ts'
import type { Domain, DomainState } from '../../../../core/domain.ts'
import { saleEdited } from './commands.ts'
import { deleteLotCommand } from './draft-lots.ts'
import { editSaleCommand } from './edit-sale.ts'
import { followArchive, PrivateRows, privateKind } from './private-fields.ts'
import { publishSaleCommands } from './publish-sale.ts'

declare module '../../../../core/domain.ts' {
  interface CommandTypes extends ByType<typeof commands> {}
  interface StateParts {
    readonly privates: PrivateRows
  }
}

const commands = [editSaleCommand, ...publishSaleCommands, deleteLotCommand] as const

export const drafts: Domain = {
  name: 'drafts',
  firstCode: 192,
  commands,
  events: { sale: [saleEdited] },
  parts: ({ changes }) => ({ privates: new PrivateRows(changes) }),
  rowKinds: [privateKind],
  rows: ({ privates }) => privates.rows(),
  loader: ({ privates }) => ({
    load({ key, value }) {
      privates.load(key as AuctionId, value)
      return true
    },
    finish: () => [],
  }),
  endEntry: followArchive,
  violations: findViolations,
}

function findViolations({ auctions, privates, sales }: DomainState): string[] {
  const violations: string[] = []
  for (const { drafts, id, lots, stage } of sales.after(undefined, sales.size)) {
    const isRight =
      stage === 'draft' ? drafts.size === lots.size : drafts.size > 0 === (stage === 'publishing')
    if (!isRight) violations.push(`sale ${id}: its stage does not fit its ${drafts.size} drafts`)
  }
  for (const { endedPosition, id } of privates.rows()) {
    const isInState = (auctions.inMemory(id) ?? sales.draftOf(id)) !== undefined
    if (isInState === endedPosition > 0) violations.push(`${id}: its private fields do not follow it`)
  }
  return violations
}
