/** Lets a guest bid before registering: the bid is held while they register and get a paddle, and is then placed or reported. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { useJoinDialog } from '../account/join-sale.tsx'
import { contextOf, readBid, takesBids } from '../auction/bid-words.ts'
import { lacksAcceptance } from '../auction/paddle-words.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { bidMoney } from '../base/bid-money.ts'
import { typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useShared } from '../base/ui/use-shared.ts'
import { sentenceOf } from '../base/words.ts'
import { shareSentBids } from '../notices/sent-bids.ts'
import { type HeldBid, holdBid, isHeld, takeHeldBid } from './held-bid.ts'
import type { LotFeed } from './lot-feed.ts'

interface Join {
  /** Absent if the reader can bid already, or must wait for the seller after registering. */
  readonly start: ((bid?: HeldBid) => void) | undefined
  readonly dialog: JSX.Element | undefined
}

/** Whether a new paddle can bid at once. */
const admitsAtOnce = ({ deposit, needsApproval, requiresCard }: SaleBody): boolean =>
  !needsApproval && requiresCard !== true && deposit === undefined

function describePromise(bid: HeldBid, auction: AuctionView): string | undefined {
  if (!takesBids(auction)) return t`This lot takes no bids now, so your bid will not be placed.`
  const typed = typedAmount(bid.text, auction.currency)
  // A bid that was given up during a pause does not come back when the lot resumes.
  return typed.ok && isHeld(bid)
    ? t`Your bid of ${bidMoney(typed.amount, auction)} on “${auction.title}” is placed when you finish this step.`
    : undefined
}

/** The code of whatever has come between a held bid and its lot. */
function findObstacle(bid: HeldBid, auction: AuctionView, visit: SaleVisit | undefined): string | undefined {
  if (!takesBids(auction)) return 'auction_not_open'
  if (visit?.isAdmitted === false) return 'not_admitted'
  return bid.version === auction.version ? undefined : 'state_changed'
}

export function useJoin(feed: LotFeed, auction: AuctionView, visit: SaleVisit | undefined): Join {
  const app = useApp()
  const { identity } = app
  const sentBids = useShared(() => shareSentBids(app))
  const promised = useSignal<HeldBid | undefined>(undefined)
  const sayNotPlaced = (): void => app.say(t`Your bid was not placed`, 'bad')
  function endStep(): void {
    // A visitor who closes the form has taken the bid back, and a toast would lie on their button.
    if (identity === undefined) takeHeldBid()
    else if (visit?.isAdmitted !== true && takeHeldBid()) sayNotPlaced()
  }
  const { dialog, join } = useJoinDialog(
    visit,
    endStep,
    promised.value && describePromise(promised.value, auction),
  )

  const sale = visit?.sale ?? undefined
  const paddle = visit?.paddle
  const isOneStepAway =
    identity === undefined || paddle === null
      ? sale === undefined || admitsAtOnce(sale)
      : sale !== undefined && paddle !== undefined && lacksAcceptance(sale, paddle)
  const mayJoin = isOneStepAway && takesBids(auction) && identity?.id !== auction.sellerId

  function start(bid: HeldBid | undefined): void {
    holdBid(bid, sayNotPlaced)
    promised.value = bid
    void join()
  }

  function place(bid: HeldBid): void {
    const obstacle = findObstacle(bid, auction, visit)
    const read = readBid(bid.text, contextOf(auction, feed.state.value.you))
    if (obstacle !== undefined) sentBids.reportUnsent(auction, sentenceOf(obstacle))
    else if (read.ok) void feed.requests.bid(read.amount, bid.kind, bid.quantity, visit?.sale)
    else sentBids.reportUnsent(auction, read.fault)
  }

  const isBidder = identity?.roles.includes('bidder') && identity.id !== auction.sellerId
  const awaitsPaddle = isBidder && sale !== undefined && paddle === undefined
  const isKnown = identity !== undefined && feed.isConnected && !awaitsPaddle
  useLayoutEffect(() => {
    const held = isKnown ? takeHeldBid() : undefined
    if (held === undefined) return

    if (!isBidder) sayNotPlaced()
    // The guest may have signed in to an account that cannot bid in this sale yet.
    else if (mayJoin) start(held)
    else place(held)
  }, [isKnown, mayJoin])

  return { start: mayJoin ? start : undefined, dialog }
}
