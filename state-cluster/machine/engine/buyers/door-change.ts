/**
 * What a check-in changed in a person's record, so that undoing it can bring the earlier details back.
 *
 * It is kept in the buyer's record, so that an erasure removes it. Source: docs/internals/spec.md GUEST13.
 */
import { id, list, mark, optional, record, text, type ValueOf, word } from '../../../../lib/wire/codec.ts'
import type { SaleId, SubjectId } from '../../../../protocol/ids.ts'
import { keys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'

const changedDetail = record('changed detail', {
  field: word({ name: 1, email: 2, phone: 3, postalAddress: 4, table: 5 }),
  /** An empty text stands for no value. */
  before: text(1_000),
  after: text(1_000),
  /** The earlier e-mail address was vouched for or verified. */
  wasConfirmed: optional(mark),
})

export const doorChangeCodec = record('change at the door', {
  saleId: id<SaleId>(),
  details: list(changedDetail, 5),
})
export type DoorChange = ValueOf<typeof doorChangeCodec>

export const doorChange = readOfGroup({
  code: 45,
  args: record('change at the door', { buyerId: id<SubjectId>(), saleId: id<SaleId>() }),
  answer: list(changedDetail),
  scope: () => 'first',
  dependsOn: ({ buyerId }) => [keys.person(buyerId)],
  run({ state }, { buyerId, saleId }) {
    const change = state.buyers.getPresent(buyerId)?.doorChange
    return change?.saleId === saleId ? change.details : []
  },
})
