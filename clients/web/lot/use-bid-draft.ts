/**
 * The amount that the bid button would send, and its stake for the tap guard.
 *
 * Until the reader types or picks an amount, the button offers the next bid. It offers none to a reader whose bid
 * stands, so that a repeated tap cannot raise or replace that bid. A response to a bid counts as a new
 * subject, because the second half of a double tap was meant for what was there before.
 */
import { useSignal } from '@preact/signals'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import { isShortOfAskingBid } from '../../../protocol/auctions/formats.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { BidOutcome } from '../../core/index.ts'
import { type BidContext, hasStandingBid } from '../auction/bid-words.ts'
import { plainAmount } from '../base/money-text.ts'
import type { Stake } from '../base/ui/use-tap-guard.ts'
import { isFalling } from '../base/words.ts'

interface Entered {
  readonly text: string
  /** Present if the reader picked a suggested amount. */
  readonly picked?: Amount
}

export interface BidDraft {
  readonly text: string
  readonly isTyped: boolean
  readonly stake: Stake
  type(text: string): void
  pick(amount: Amount): void
  /** Call this when the bid is sent. The entry is cleared with the response, unless it has changed by then. */
  markSent(): void
}

/** `startsLate` is for a form that may appear in the place of another lot's. */
export function useBidDraft(
  { auction, you, least }: BidContext,
  outcome: BidOutcome | undefined,
  startsLate: boolean,
): BidDraft {
  const entered = useSignal<Entered | undefined>(undefined)
  const sent = useRef<Entered | undefined>(undefined)
  useLayoutEffect(() => {
    if (outcome === undefined || entered.peek() !== sent.current) return
    if (outcome.type === 'bid_accepted' || isShortOfAskingBid(outcome.code)) entered.value = undefined
  }, [outcome])

  const offered = hasStandingBid(auction, you) ? '' : plainAmount(least, auction.currency)
  const subject = useMemo(() => ({}), [auction.id, auction.version, outcome])
  const picked = entered.value?.picked
  const isPassed = picked !== undefined && (isFalling(auction) ? picked > least : picked < least)
  const own = isPassed ? undefined : entered.value
  // A price that falls with the clock can rise too, because an outage sets it back.
  const canWorsen = own === undefined && offered !== ''
  const cost = isFalling(auction) ? -least : least
  return {
    text: own?.text ?? offered,
    isTyped: own !== undefined && picked === undefined,
    stake: {
      subject,
      amount: canWorsen ? cost : undefined,
      isChosen: own !== undefined,
      isSudden: startsLate,
    },
    type(text) {
      entered.value = { text }
    },
    pick(amount) {
      entered.value = { text: plainAmount(amount, auction.currency), picked: amount }
    },
    markSent() {
      sent.current = entered.peek()
    },
  }
}
