/** Turns a lot's public view into what a card shows. */
import type { AuctionView as WireView } from '../../../protocol/auctions/auction-view.ts'
import type { BoardCard, BoardRow } from '../../../protocol/auctions/board.ts'
import { detailsOf } from '../../../protocol/auctions/lot-details.ts'
import { writeJson } from '../../../protocol/socket/json.ts'
import type { AuctionView } from '../../../state-cluster/engine.ts'
import { wireView } from '../frames/frames.ts'

/** A card as JSON, in two parts, because most changes concern only its row. */
export interface EncodedCard {
  readonly row: string
  readonly rest: string
}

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

/** Reuses the unchanged parts of `before`, so that comparing them for each socket compares only references. */
export function encodeCard(view: AuctionView, before: EncodedCard | undefined): EncodedCard {
  const { id, seq, price, askingBid, bidCount, highBidder, closesAt, extensions, ...others } = buildCard(view)
  const changing: BoardRow = { id, seq, price, askingBid, bidCount, highBidder, closesAt, extensions }
  const row = writeJson(changing)
  const rest = writeJson(others)

  if (rest !== before?.rest) return { row, rest }
  return row === before.row ? before : { row, rest: before.rest }
}

export const joinCard = ({ row, rest }: EncodedCard): string => `${row.slice(0, -1)},${rest.slice(1)}`
