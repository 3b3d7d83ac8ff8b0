/** Turns a lot's public view into what a card shows. */
import type { LotOutcome, AuctionView as WireView } from '../../../protocol/auctions/auction-view.ts'
import type { BoardCard, BoardRow } from '../../../protocol/auctions/board.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { findOutcome } from '../../../protocol/auctions/lot-outcome.ts'
import { writeJson } from '../../../protocol/socket/json.ts'
import type { AuctionView } from '../../../state-cluster/engine.ts'
import { wireView } from '../frames/frames.ts'
import { isSameView } from '../frames/same-view.ts'

/** Keeps only the first picture and the estimate. */
export function shortenItem(item: WireView['item']): WireView['item'] {
  const { estimate, images } = detailsOf(item)
  return JSON.parse(JSON.stringify({ estimate, images: images?.slice(0, 1) }))
}

export function buildCard(view: AuctionView): BoardCard {
  const { allocations: _, increments: __, ...card } = wireView(view)
  card.item = shortenItem(card.item)
  return card
}

const biddingFields = [
  'seq',
  'price',
  'askingBid',
  'bidCount',
  'highBidder',
  'closesAt',
  'extensions',
] as const
const openRowFields = new Set<keyof AuctionView>(biddingFields)
/** No card shows `hammerTotal`. */
const endedRowFields = new Set<keyof AuctionView>([
  ...biddingFields,
  'status',
  'hammerPrice',
  'winner',
  'hammerTotal',
])

const hasResult = ({ status }: AuctionView): boolean => status === 'sold' || status === 'passed'

function buildRow(view: AuctionView): BoardRow {
  const { askingBid, bidCount, closesAt, extensions, highBidder = null, id, price = null, seq } = view
  const row = { id, seq, price, askingBid, bidCount, highBidder, closesAt, extensions }
  if (!hasResult(view)) return row

  const { hammerPrice = null, status, winner = null } = view
  return { status, hammerPrice, winner, ...row }
}

/** One state of a card. Each part is encoded once, when the first socket needs it. */
export class EncodedCard {
  /** A socket that has an earlier card of the same edition needs only the row. */
  readonly edition: symbol
  /** How the lot has ended for a reader who had no part in it. */
  readonly outcome: LotOutcome['type'] | undefined
  readonly #view: AuctionView
  #row: string | undefined
  #whole: string | undefined

  constructor(view: AuctionView, edition: symbol = Symbol()) {
    this.#view = view
    this.edition = edition
    this.outcome = findOutcome(view, { status: 'none' })?.type
  }

  get row(): string {
    this.#row ??= writeJson(buildRow(this.#view))
    return this.#row
  }

  get whole(): string {
    this.#whole ??= writeJson(buildCard(this.#view))
    return this.#whole
  }

  /** Returns this card if nothing public has changed, so that sockets compare only references. */
  update(view: AuctionView): EncodedCard {
    if (isSameView(this.#view, view, hasResult(view) ? endedRowFields : openRowFields)) {
      const next = new EncodedCard(view, this.edition)
      return next.row === this.row ? this : next
    }

    const next = new EncodedCard(view)
    return next.whole === this.whole ? this : next
  }
}
