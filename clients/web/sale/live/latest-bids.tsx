/**
 * The latest bids on a live lot, newest first, from the watch that its bid panel already has.
 *
 * The list is no live region, because the panel announces the price at a pace that a listener can follow.
 */
import type { JSX } from 'preact'
import type { AuctionView } from '../../../../protocol/auctions/auction-view.ts'
import { readBidderName } from '../../../../protocol/auctions/bidder-names.ts'
import { asBidOn } from '../../../../protocol/auctions/lot-prices.ts'
import { isEnded } from '../../../core/index.ts'
import { type HistoryLine, listHistory, nameLeadingLine } from '../../../core/lots/bid-history.ts'
import { isOwnLine, isStale, type LotState } from '../../auction/lot-model.ts'
import { t } from '../../base/text.ts'
import { LotPrice } from '../../base/ui/money.tsx'
import { aliasInWords } from '../../base/words.ts'

const linesShown = 5
/** A line depends on the bids before it. */
const bidsRead = 100

const sourceWords = { room: t`Room`, telephone: t`Telephone` }

/** A leader is not shown their own earlier bid as beaten, because a glance would take that for their standing. */
function listLatestLines(state: LotState, auction: AuctionView): HistoryLine[] {
  const isLeader = state.you.status === 'winning' || state.you.status === 'won'
  const bids = state.history.slice(-bidsRead).map(({ atMs, ...bid }) => ({ ...bid, serverTime: atMs }))
  const lines = listHistory(bids).filter(({ kind }) => kind !== 'raised')
  return nameLeadingLine(lines, auction)
    .filter((line) => !(isLeader && line.kind === 'outbid' && isOwnLine(state, line)))
    .slice(-linesShown)
    .reverse()
}

interface BidLineProps {
  readonly line: HistoryLine
  readonly auction: AuctionView
  readonly isOwn: boolean
}

function BidLine({ line, auction, isOwn }: BidLineProps): JSX.Element {
  const { amount, bidder, kind, retracted, source } = line
  // "Room bidder" would only repeat the mark.
  const isNamed = source === undefined || 'number' in readBidderName(bidder)
  return (
    <li class="latest-bid" data-own={isOwn || undefined} data-retracted={retracted}>
      <span class="latest-bid-who">
        {isNamed && <span>{isOwn ? t`You` : aliasInWords(bidder)}</span>}
        {source && <span class="latest-bid-source">{sourceWords[source]}</span>}
      </span>
      <span class="latest-bid-amount" data-outbid={kind === 'outbid' || undefined}>
        {amount === undefined ? t`Underbid` : <LotPrice amount={amount} lot={asBidOn(auction)} short />}
      </span>
      {retracted && <span class="visually-hidden">{t`retracted`}</span>}
    </li>
  )
}

export function LatestBids({ state }: { readonly state: LotState }): JSX.Element {
  const { auction } = state
  return (
    <div class="latest-bids" data-stale={isStale(state) || undefined}>
      <h3 id="latest-bids-title" class="live-title">{t`Latest bids`}</h3>
      {auction?.bidCount === 0 && state.history.length === 0 && (
        <p class="live-empty">{isEnded(auction) ? t`No bids` : t`Bids will appear here.`}</p>
      )}
      {auction !== undefined && state.history.length > 0 && (
        <ol aria-labelledby="latest-bids-title">
          {listLatestLines(state, auction).map((line) => (
            <BidLine
              key={`${line.seq} ${line.kind}`}
              line={line}
              auction={auction}
              isOwn={isOwnLine(state, line)}
            />
          ))}
        </ol>
      )}
    </div>
  )
}
