/** The reads of the access domain. */
import { flag, id, list, record } from '../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { type Read, readOfGroup } from '../../read.ts'
import { isLedBy } from '../auctions/sales/sales.ts'
import { staffMember } from './access.ts'

const invitedStaff = readOfGroup({
  code: 208,
  args: record('staff', {}),
  answer: list(staffMember),
  scope: () => 'first',
  run: ({ state }) => state.access.staff,
})

/** Whether a person has a paddle in a sale that this seller does not lead, or leads a sale themselves. */
const isInOtherSales: Read<{ readonly personId: SubjectId; readonly sellerId: SubjectId }, boolean> = {
  code: 209,
  args: record('other sales', { personId: id<SubjectId>(), sellerId: id<SubjectId>() }),
  answer: flag,
  scope: () => 'all',
  run: (sources, { personId, sellerId }) =>
    sources
      .flatMap(({ state: { sales } }) => sales.after(undefined, sales.size))
      .some(
        (sale) =>
          isLedBy(sale, personId) || (sale.paddleOf(personId) !== undefined && !isLedBy(sale, sellerId)),
      ),
}

export const accessReads = { invitedStaff, isInOtherSales }
