/** An office that keeps no books and objects to nothing, for tests of the engine alone. */
import type { Office } from '../engine/office.ts'

const nothing = (): undefined => undefined
const never = (): boolean => false

export const noOffice: Office = {
  isErased: never,
  isBarredConsignor: never,
  findLotConsignor: nothing,
  findStaffId: nothing,
  startsTaxExempt: never,
  followEntry: nothing,
  recordHammer: never,
  correctView: (_state, _auction, view) => view,
  correctStanding: (_state, _auction, _personId, standing) => standing,
  correctTerms: (_state, _auction, terms) => terms,
  findChangedPrice: nothing,
  findCancelledTotal: nothing,
  isSoldOutright: never,
  refuseReopening: nothing,
  voidReopened: never,
  followReopening: nothing,
  hasBook: never,
  isLocked: never,
  followSaleEdit: never,
  repriceSome: (_context, _sale, task) => ({ ...task, isDone: true }),
  followLotEdit: nothing,
  followDraftLot: nothing,
  followSaleRemoval: nothing,
  followNewFeatures: nothing,
  isCatchingUp: never,
}
