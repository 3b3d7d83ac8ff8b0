/** Lets a guest bid before registering: the bid is held while they register and get a paddle, and is then placed. */
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { useJoinDialog } from '../account/join-sale.tsx'
import { takesBids } from '../auction/bid-words.ts'
import { lacksAcceptance } from '../auction/paddle-words.ts'
import type { SaleVisit } from '../auction/sale-visit.ts'
import { bidMoney } from '../base/bid-money.ts'
import { typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { dropHeldBid, type HeldBid, holdBid, takeHeldBid } from './held-bid.ts'

interface Join {
  /** Absent if the reader can bid already, or must wait for the seller after registering. */
  readonly start: ((bid?: HeldBid) => void) | undefined
  readonly dialog: JSX.Element | undefined
}

/** Whether a new paddle can bid at once. */
const admitsAtOnce = ({ deposit, needsApproval, requiresCard }: SaleBody): boolean =>
  !needsApproval && requiresCard !== true && deposit === undefined

export function useJoin(auction: AuctionView, visit: SaleVisit | undefined): Join {
  const { identity } = useApp()
  const { dialog, join } = useJoinDialog(visit, () => {
    if (visit?.isAdmitted !== true || identity === undefined) dropHeldBid()
  })
  const sale = visit?.sale ?? undefined
  const paddle = visit?.paddle
  const isOneStepAway =
    identity === undefined || paddle === null
      ? sale === undefined || admitsAtOnce(sale)
      : sale !== undefined && paddle !== undefined && lacksAcceptance(sale, paddle)
  const mayJoin = isOneStepAway && takesBids(auction) && identity?.id !== auction.sellerId

  function start(bid: HeldBid | undefined): void {
    holdBid(bid)
    const typed = bid && typedAmount(bid.text, auction.currency)
    const amount = typed?.ok ? bidMoney(typed.amount, auction) : undefined
    void join(amount && t`Your bid of ${amount} on “${auction.title}” is placed when you finish this step.`)
  }

  useLayoutEffect(() => {
    if (paddle === undefined || visit?.isAdmitted) return
    // The guest signed in to an account that cannot bid in this sale yet.
    const held = takeHeldBid(auction.id)
    if (held !== undefined && mayJoin) start(held)
  }, [paddle === undefined])

  return { start: mayJoin ? start : undefined, dialog }
}
