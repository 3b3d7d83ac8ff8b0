/**
 * Pure functions that decide which lot the desk shows and which actions it offers.
 *
 * Source: docs/internals/spec.md CLERK1 to CLERK11.
 */
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { AuctionId } from '../../../protocol/ids.ts'
import { type Amount, digitsOf, stepDown } from '../../../protocol/money.ts'
import { findNextToCall } from '../../../protocol/sales/call-order.ts'
import { isEnded } from '../../core/index.ts'
import { numberOf, type SaleLots } from '../auction/sale-lots.ts'

/** The actions and their keys. `pass`, `pause` and `resume` are never available together. */
export const keyOfAct = {
  open: 'n',
  room: 'r',
  telephone: 't',
  ask: 'a',
  less: 'l',
  warn: 'w',
  hammer: 'h',
  pass: 'p',
  undo: 'u',
  extend: 'e',
  pause: 'p',
  resume: 'p',
} as const
export type DeskAct = keyof typeof keyOfAct

export const isRunning = ({ status }: AuctionView): boolean => status === 'open' || status === 'paused'

/**
 * Returns the lot that the desk shows. An ended lot stays until another one opens, so that the auctioneer can
 * reopen it. Returns `undefined` if the sale has no lots or they are still loading.
 */
export function lotAtRostrum(lots: SaleLots, current: AuctionId | undefined): AuctionView | undefined {
  const now = current && lots.get(current)
  const next = lots.front(current)
  if (now !== undefined && lots.staged.includes(now))
    return next !== undefined && isRunning(next) ? next : now
  if (next?.live && next.status === 'scheduled') return findNextToCall(lots.staged)
  // A finished sale shows its last lot, which is known only once the whole catalogue has loaded.
  return next ?? (lots.isComplete ? lots.staged.at(-1) : undefined)
}

/** The lot that is opened next: the one at the rostrum, or the first after it in the catalogue that has not opened. */
export function lotToOpen(
  { staged: all }: SaleLots,
  current: AuctionView | undefined,
): AuctionView | undefined {
  if (current === undefined) return all.find(({ status }) => status === 'scheduled')
  if (current.status === 'scheduled') return current
  if (!isEnded(current)) return undefined
  const place = all.findIndex(({ id }) => id === current.id)
  return [...all.slice(place + 1), ...all.slice(0, place)].find(({ status }) => status === 'scheduled')
}

/** Returns the actions that make sense in the lot's state. `next` is the lot that would be opened. `isHeld`: this desk's hammer paused the lot. */
export function listActs(
  lot: AuctionView,
  next: AuctionView | undefined,
  isHeld = false,
): readonly DeskAct[] {
  const isOpen = (isHeld || lot.status === 'open') && lot.revealing !== true
  const isLive = lot.live === true
  const isEnglish = lot.format === 'english'
  const available: Record<DeskAct, boolean> = {
    open: next !== undefined,
    room: isOpen,
    telephone: isOpen && isLive,
    ask: isOpen && isEnglish,
    less: isOpen && isLive && findLowerAsk(lot) !== undefined,
    warn: isOpen,
    hammer: isLive ? isRunning(lot) && lot.price !== null : isOpen,
    pass: isOpen && isLive,
    undo: isRunning(lot) ? lot.bidCount > 0 : isEnded(lot) && isEnglish,
    extend: isOpen && !isLive,
    pause: isOpen && !isLive,
    resume: lot.status === 'paused' && !isHeld,
  }
  return (Object.keys(available) as DeskAct[]).filter((act) => available[act])
}

/** One step less before the first bid. After it, half the increment in whole units of the currency. */
export function findLowerAsk(lot: AuctionView): Amount | undefined {
  const { askingBid, currency, increments, price } = lot
  const unit = 10 ** digitsOf(currency)
  const lower =
    price !== null
      ? price + Math.floor((askingBid - price) / 2 / unit) * unit
      : increments && stepDown({ increments, bidsOnLadder: true }, askingBid)
  return lower !== undefined && lower > (price ?? 0) ? lower : undefined
}

/** Whether the leading bid came from the room or the telephone and has no paddle yet. */
export const needsPaddle = ({ highBidder }: AuctionView): boolean =>
  highBidder === 'room' || highBidder === 'telephone'

/** Finds a lot by a number as people type it, such as ` 12a`. */
export function findLot(lots: readonly AuctionView[], typed: string): AuctionView | undefined {
  const number = typed
    .normalize('NFKC')
    .replaceAll(' ', '')
    .replace(/^(\D*)0+/, '$1')
    .toUpperCase()
  return (
    lots.find((lot) => numberOf(lot) === number) ??
    lots.find((lot) => numberOf(lot).replace('-', '') === number.replace('-', ''))
  )
}
