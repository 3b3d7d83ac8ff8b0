/**
 * The moves of a story. A move names people and sales instead of ids, and draws its request only when it is played.
 * A story can therefore be played again with fewer moves, on the same server.
 */
import { httpBodies } from '../../../protocol/http/http-bodies.ts'
import { operationGroups, operations } from '../../../protocol/operations/index.ts'
import type { Operation } from '../../../protocol/operations/operation.ts'
import type { Mishap } from '../pages/network.ts'
import type { Json } from '../steps.ts'
import type { Guest, Name } from './cast.ts'
import type { SetUp } from './set-ups.ts'

export const registry: Readonly<Record<string, Operation | undefined>> = operations

/** Things that people and banks do, which take no request or several. Each has its feature group. */
export const deeds = {
  win: 'bidding',
  bidOnSocket: 'bidding',
  winByTimer: 'bidding',
  winAfterErasure: 'buyers',
  loseLot: 'bidding',
  lowerMistake: 'bidding',
  winOnClosingNight: 'bidding',
  missReserve: 'bidding',
  bidForUnits: 'bidding',
  sellToPaddle: 'bidding',
  bidInBothSections: 'bidding',
  fillBook: 'bidding',
  withdrawFromBook: 'bidding',
  handOutNumbers: 'bidding',
  callFromBook: 'bidding',
  offerLot: 'offers',
  answerOffer: 'offers',
  mixUpPaddles: 'links',
  rehearse: 'copies',
  signInByMail: 'sign-in',
  useKey: 'sign-in',
  signInByText: 'phones',
  mistypeNumber: 'phones',
  tryWrongNumber: 'phones',
  correctNumber: 'phones',
  turnOnPush: 'phones',
  regainLead: 'bid-corrections',
  saveInterests: 'interests',
  stopNotices: 'interests',
  publishFair: 'interests',
  retagLot: 'interests',
  retitleLot: 'interests',
  changeDate: 'interests',
  changePlace: 'interests',
  callOff: 'interests',
  refundAtStripe: 'stripe',
  failRefund: 'stripe',
  openDispute: 'stripe',
  winDispute: 'stripe',
  loseDispute: 'stripe',
  followAdvice: 'payment-problems',
  payOwnBill: 'cards',
  payFromMail: 'cards',
  payShare: 'links',
  payDeposit: 'paddles',
  returnDeposits: 'sales',
  payAtDesk: 'invoices',
  payCashier: 'invoices',
  remind: 'documents',
  thank: 'documents',
  takeLotHome: 'reopenings',
  refundLot: 'reopenings',
  undoClose: 'reopenings',
  reopenResult: 'reopenings',
  closeAgain: 'reopenings',
  changeRate: 'consignor-terms',
  changeCode: 'consignor-terms',
  reuseCode: 'consignor-terms',
  sellConsignedLot: 'consignor-terms',
  correctEarliestPrice: 'consignor-terms',
  welcomeGuest: 'jobs',
  sellInRoom: 'jobs',
  invoiceGuest: 'jobs',
  markNextStep: 'orders',
  markParcel: 'orders',
  sendAgain: 'orders',
  releaseAllLots: 'orders',
  moveHouse: 'orders',
  bounceCheque: 'orders',
  correctPrice: 'orders',
  collectLot: 'orders',
  undoCollection: 'orders',
  delayPacking: 'orders',
  resumePacking: 'orders',
  delayDelivery: 'orders',
  refuseDelivery: 'orders',
  resumeDelivery: 'orders',
} as const

/**
 * The last five are never drawn as moves. An opened invitation signs its reader in, so `openMailedLinks` only ends a story.
 * Only a written story uses `reopenUntilTimer`. A story's set-up decides when `upgrade` and `leaveStaff` happen.
 * `leaveWrittenBids` begins a story that compares two builds.
 */
export type Deed =
  keyof typeof deeds | 'openMailedLinks' | 'reopenUntilTimer' | 'upgrade' | 'leaveStaff' | 'leaveWrittenBids'

export interface Fault {
  readonly kind: 'exception' | 'kill' | 'backup'
  /** The event at which the server fails. */
  readonly at: number
}

export type Reader = Name | 'manager' | 'visitor'

/** Opens a page and leaves it open, takes a reader's pages offline for one move, or compares all pages with fresh copies. */
export type PageMove =
  | {
      readonly act: 'open'
      readonly address: string
      readonly reader: Reader
      readonly mishap?: Mishap['kind'] | undefined
    }
  | { readonly act: 'disconnect'; readonly reader: Reader }
  | { readonly act: 'compare' }

export interface Move {
  /** An operation or a deed. */
  readonly name: string
  /** Acts if the operation is for staff. */
  readonly staff: Name
  /** Is given a job, or loses access. */
  readonly colleague: Name
  readonly guest: Guest
  /** The second person of a link, a merge or a correction. */
  readonly other: Guest
  readonly sale: string
  /** The number of the lot whose purchase, invoice or order is meant. Default: mostly the guest's latest. */
  readonly lot?: string
  readonly seed: number
  /** Replaces fields of the body. */
  readonly fixed?: Json
  readonly fault?: Fault
  /** The story's live sale shows advance bids. A move carries this, so that a replay has the same sale. */
  readonly showsAdvanceBids?: boolean
  /** The choices in which the story differs from `usualSetUp`. A move carries these for the same reason. */
  readonly setUp?: Partial<SetUp>
  /** Takes the place of an operation or a deed. */
  readonly page?: PageMove
}

export const hasField = ({ body }: Operation, name: string): boolean =>
  body !== undefined && name in httpBodies[body].shape

/** A correction needs a reason. It acts on the result of an earlier operation, so it always makes a pair. */
export function isCorrection(name: string): boolean {
  const { body } = registry[name] ?? {}
  const shape: Json = body === undefined ? {} : httpBodies[body].shape
  return 'reason' in shape && shape.reason._zod.optin !== 'optional'
}

/** Groups of operations that stories leave to the random walk. The operations on orders are added back below. */
const otherGroups = ['after-sale', 'exchange', 'incidents', 'ledger', 'marketplace', 'reports', 'setup']

/** Any write that names a record or ends a session is a move, without further work. */
function isMove(operation: Operation): boolean {
  const { allow, method, path, upload } = operation
  if (method === 'GET' || upload || /^\/(auction|mail|pay|pictures)\//.test(path)) return false
  return (
    path.includes('/:') ||
    operation.permission === 'token' ||
    allow?.includes('bidder') === true ||
    ['auctionId', 'bidderId', 'saleId', 'subject'].some((name) => hasField(operation, name))
  )
}

/** The registry's group `sales` holds several features. */
function findFeature(group: string, { path }: Operation): string {
  if (/\/(copy|unsold)\b/.test(path)) return 'copies'
  if (/\/(paddles?|deposits|blocks)$/.test(path)) return 'paddles'
  if (/^\/(staff|tokens)|\/staff\//.test(path)) return 'access'
  if (/\/offers\b/.test(path)) return 'offers'
  if (path.endsWith('/merge')) return 'merges'
  return group
}

/** The feature group of each move. */
export const featureByMove: ReadonlyMap<string, string> = new Map([
  ...Object.entries(operationGroups).flatMap(([group, members]) =>
    Object.entries<Operation>(members)
      .filter(([, operation]) => !otherGroups.includes(group) && isMove(operation))
      .map(([id, operation]) => [id, findFeature(group, operation)] as const),
  ),
  ...Object.entries(deeds),
  ...['markOrder', 'retryOrder', 'releasePurchase', 'holdPurchase', 'undoSimulation'].map(
    (name) => [name, 'orders'] as const,
  ),
])
