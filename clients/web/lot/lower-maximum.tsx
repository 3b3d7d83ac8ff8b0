/** The leader's way to correct a maximum that was too high. Source: docs/internals/spec.md LOWER1. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { takesAdvanceBids } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView, Standing } from '../../../protocol/auctions/auction-view.ts'
import { findLoweringEnd } from '../../../protocol/auctions/lowering.ts'
import type { Amount } from '../../../protocol/money.ts'
import { callRoute } from '../../core/api/call.ts'
import { ProblemError } from '../../core/index.ts'
import { stepsWords } from '../auction/bid-words.ts'
import { listNearestSteps } from '../auction/raises.ts'
import { sentenceFor } from '../base/app.ts'
import { bidMoney } from '../base/bid-money.ts'
import { plainAmount, typedAmount } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { useTick } from '../base/ui/countdown.tsx'
import { Dialog } from '../base/ui/dialog.tsx'
import { FieldError, Form } from '../base/ui/form.tsx'
import { LotPriceField } from '../base/ui/lot-price-field.tsx'

interface LoweringProps {
  readonly auction: AuctionView
  readonly you: Standing
}

export function LowerMaximum({ auction, you }: LoweringProps): JSX.Element | null {
  const isOpen = useSignal(false)
  const endMs = findLoweringEnd(auction)
  const { isLate } = useTick(
    (nowMs) => ({ isLate: nowMs >= endMs, nextChangeMs: 1_000 }),
    (now) => now.isLate,
    [endMs],
  )
  const isInTime = auction.live ? takesAdvanceBids(auction) : auction.status === 'open'
  if (auction.format !== 'english' || !isInTime) return null
  if (you.hasLowered)
    return <p class="hint">{t`You have lowered your maximum on this lot, and cannot lower it again.`}</p>
  if (isLate)
    return (
      <p
        class="hint"
        role="status"
      >{t`This lot is about to close, so your maximum can no longer be lowered.`}</p>
    )

  const show = (isShown: boolean) => (): void => {
    isOpen.value = isShown
  }
  return (
    <>
      <button type="button" class="button" onClick={show(true)}>{t`Lower my maximum`}</button>
      {isOpen.value && <LoweringDialog auction={auction} you={you} onClose={show(false)} />}
    </>
  )
}

function LoweringDialog({
  auction,
  you,
  onClose,
}: LoweringProps & { readonly onClose: () => void }): JSX.Element {
  const { http, say } = useApp()
  const { currency, id } = auction
  const price = auction.price ?? 0
  const { maxBid = price } = you
  const typed = useSignal('')
  const describe = (amount: Amount): string => bidMoney(amount, auction)

  // The call, a rival's bid, staff or the clock can take this dialog away. The page then shows the standing, so the message claims none.
  const step = useRef<'open' | 'sent' | 'gone'>('open')
  function close(): void {
    step.current = 'gone'
    onClose()
  }
  useLayoutEffect(
    () => () => {
      if (step.current === 'open') say(t`Your maximum was not lowered.`, 'bad')
      close()
    },
    [],
  )

  function reportFailure(error: unknown): never {
    if (step.current === 'gone') say(sentenceFor(error), 'bad')
    // Only a refusal proves that the maximum was not lowered.
    else if (error instanceof ProblemError && error.problem.status < 500) step.current = 'open'
    throw error
  }

  async function lower(): Promise<void> {
    const read = typedAmount(typed.value, currency)
    if (!read.ok)
      throw new FieldError(
        'maximum',
        read.doubt ?? t`Type an amount such as ${plainAmount(price, currency)}.`,
      )
    const { amount } = read
    if (amount < price || amount >= maxBid)
      throw new FieldError(
        'maximum',
        t`Enter at least ${describe(price)}, and less than ${describe(maxBid)}.`,
      )
    const steps = listNearestSteps(auction, amount, price).filter((step) => step < maxBid)
    if (steps.length > 0) throw new FieldError('maximum', stepsWords(steps, auction))

    step.current = 'sent'
    const request = callRoute(http, 'POST /auctions/:id/lower-maximum', { id, body: { amount } })
    const reply = await request.catch(reportFailure)
    say(t`Your maximum is now ${describe(reply.you.maxBid ?? amount)}.`, 'good')
    close()
  }

  return (
    <Dialog title={t`Lower my maximum`} onClose={close}>
      <p>{t`Your maximum is ${describe(maxBid)}. Your current bid of ${describe(price)} stands.`}</p>
      <Form submit={t`Lower it`} onSubmit={lower}>
        <LotPriceField
          label={t`New maximum`}
          lot={auction}
          means="each"
          name="maximum"
          value={typed}
          hint={t`You can do this once for each lot. Staff will see that you did, but not the amounts.`}
        />
      </Form>
    </Dialog>
  )
}
