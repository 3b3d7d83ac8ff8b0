/**
 * The amount that the bid button would send, and whether a tap counts.
 *
 * Until the reader types or picks an amount, the button offers the next bid. It offers none to a reader whose bid
 * stands, so that a repeated tap cannot raise or replace that bid. After the offer has changed, or a bid was
 * answered, taps are ignored for a moment, because they were meant for what was there before.
 */
import { useSignal } from '@preact/signals'
import { useLayoutEffect, useMemo, useRef } from 'preact/hooks'
import { isShortOfAskingBid } from '../../../protocol/auctions/formats.ts'
import type { Amount } from '../../../protocol/money.ts'
import type { BidOutcome } from '../../core/index.ts'
import { type BidContext, hasStandingBid } from '../auction/bid-words.ts'
import { plainAmount } from '../base/money-text.ts'
import { isFalling } from '../base/words.ts'

/** Longer than the gap of a double tap. */
const settleMs = 700

interface Entered {
  readonly text: string
  /** Present if the reader picked a suggested amount. */
  readonly picked?: Amount
}

export interface BidDraft {
  readonly text: string
  readonly isTyped: boolean
  /** False while a tap may have been meant for another amount. */
  readonly isSettled: boolean
  type(text: string): void
  pick(amount: Amount): void
  /** Call this when the bid is sent. The entry is cleared with the response, unless it has changed by then. */
  markSent(): void
}

/** Returns false for `settleMs` after any of `inputs` has changed, and at first if `startsLate`. */
function useSettled(inputs: readonly unknown[], startsLate: boolean): boolean {
  const offer = useMemo(() => ({}), [...inputs])
  const settled = useSignal(startsLate ? undefined : offer)
  useLayoutEffect(() => {
    const timer = window.setTimeout(() => {
      settled.value = offer
    }, settleMs)
    return () => window.clearTimeout(timer)
  }, [offer])
  return settled.value === offer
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
  // A price that falls with the clock only gets better for the reader.
  const isSettled = useSettled([auction.schedule === undefined && offered, outcome], startsLate)
  const picked = entered.value?.picked
  const isPassed = picked !== undefined && (isFalling(auction) ? picked > least : picked < least)
  const own = isPassed ? undefined : entered.value
  return {
    text: own?.text ?? offered,
    isTyped: own !== undefined && picked === undefined,
    isSettled: own !== undefined || isSettled,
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
