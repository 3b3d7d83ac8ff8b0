/**
 * Everything that the engine asks of the office, or tells it. The engine reaches it as `state.office`, and
 * office/index.ts supplies it.
 *
 * The calls are synchronous and their order is fixed, because the order of events is hashed. A call that returns no rejection
 * must not throw or refuse: the engine has already changed its own state.
 */
import type { AuctionId, SaleId, SubjectId } from '../../../protocol/ids.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { ApplyContext, DomainState, Rejected } from '../core/domain.ts'
import type { Auction, Bidder } from './auctions/auction.ts'
import type { AuctionTerms, PrivateFields } from './auctions/commands.ts'
import type { Standing } from './auctions/events.ts'
import type { Won } from './auctions/publish.ts'
import type { ReopenLot, SaleTerms } from './auctions/sales/commands.ts'
import type { Paddle, Sale } from './auctions/sales/sales.ts'
import type { SaleTask } from './auctions/sales/whole-sale/task.ts'
import type { AuctionView } from './auctions/view.ts'

export interface Office {
  // Who may take part.

  isErased(state: DomainState, personId: SubjectId): boolean
  isBarredConsignor(state: DomainState, auction: Auction, bidderId: SubjectId): boolean
  findLotConsignor(state: DomainState, auction: Auction): LotConsignor | undefined
  findStaffId(state: DomainState, email: string): SubjectId | undefined
  /** Whether the person's new paddle in this sale is exempt from tax. */
  startsTaxExempt(state: DomainState, sale: Sale, personId: SubjectId): boolean
  /** A guest has asked for a paddle. With `needsCard`, it waits until the office approves it. */
  followEntry(state: DomainState, paddle: Paddle, needsCard: boolean): void

  // The end of a lot, which staff can correct afterwards.

  /** Returns `false` if the office keeps no books. The engine then publishes the sale itself. */
  recordHammer(context: ApplyContext, auction: Auction, winner: Bidder, won: Won): boolean
  correctView(state: DomainState, auction: Auction, view: AuctionView): AuctionView
  correctStanding(state: DomainState, auction: Auction, personId: SubjectId, standing: Standing): Standing
  correctTerms(state: DomainState, auction: Auction, terms: AuctionTerms): AuctionTerms
  /** The hammer prices that a person owes for a lot, or `undefined` if the bidding's result still stands. */
  findChangedPrice(state: DomainState, auction: Auction, personId: SubjectId): Amount | undefined
  /** The hammer price of a person's last purchase of a lot, if they have bought it and are to get none of it. */
  findCancelledTotal(
    state: DomainState,
    auction: Auction,
    personIds: readonly SubjectId[],
  ): Amount | undefined
  /** Whether the lot was sold by buy-now, from paper or through an offer, so that its close did not decide it. */
  isSoldOutright(state: DomainState, auction: Auction): boolean

  // Reopening a lot.

  refuseReopening(state: DomainState, auction: Auction, reopening: Reopening): Rejected | undefined
  /** Returns `false` if the books do not have the sale. The engine then undoes it itself. */
  voidReopened(context: ApplyContext, auction: Auction, by: SubjectId): boolean
  followReopening(context: ApplyContext, auction: Auction, command: ReopenLot): void

  // Changes to sales and lots.

  hasBook(state: DomainState, saleId: SaleId): boolean
  /** Whether the books rely on this field of the sale, so that it cannot take its value in `terms`. */
  isLocked(state: DomainState, sale: Sale, field: 'classes' | 'currency', terms: SaleTerms): boolean
  /** Returns whether the purchases need `repriceSome`. */
  followSaleEdit(context: ApplyContext, sale: Sale, edit: SaleEdit): boolean
  /** Takes one bounded step, and returns the task's new progress. */
  repriceSome(context: ApplyContext, sale: Sale, task: SaleTask): SaleTask
  followLotEdit(context: ApplyContext, auctionId: AuctionId, before: PrivateFields): void
  /** A draft lot gets another number, or is deleted if there is no `newId`. */
  followDraftLot(context: ApplyContext, oldId: AuctionId, newId?: AuctionId): void
  /** Runs while the sale and its paddles still exist. */
  followSaleRemoval(context: ApplyContext, sale: Sale): void

  // The office's own work.

  /** `previous` has the numbers of the features that were already on. */
  followNewFeatures(context: ApplyContext, previous: readonly number[]): void
  /** Whether the office needs further entries to finish its work, so that heartbeats should come without delay. */
  isCatchingUp(state: DomainState): boolean
}

/** The consignor to whom a lot belongs. */
interface LotConsignor {
  readonly id: SubjectId
  /** The lot's private field would name somebody else today, or nobody. */
  readonly isKept: boolean
}

export interface Reopening {
  /** The clerk undoes the latest hammer of the sale, and no other. */
  readonly isLatest: boolean
  /** The kinds of later work that staff want undone. */
  readonly override: readonly string[]
}

export interface SaleEdit {
  readonly before: SaleTerms
  /** The changed fields, by their names in the protocol. */
  readonly fields: readonly string[]
  readonly by: SubjectId
}

declare module '../core/domain.ts' {
  interface StateParts {
    readonly office: Office
  }
}
