/** The top of a sale's page: its picture, title, date and description, with the terms and conditions folded away. */

import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { isCalledOff, isEveryLotWithdrawn } from '../../../protocol/sales/called-off.ts'
import type { SaleBody } from '../../../protocol/sales/sale-answers.ts'
import { hasAuctioneer } from '../../../protocol/sales/sale-kinds.ts'
import { LiveMark, useIsLiveNow } from '../auction/live-mark.tsx'
import { describeKind, describeSchedule, findClosingTime, isSilent } from '../auction/sale-words.ts'
import { money } from '../base/money-text.ts'
import { plural, t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { CopyLink } from '../base/ui/copy-link.tsx'
import { Countdown } from '../base/ui/countdown.tsx'
import { Icon } from '../base/ui/icon.tsx'
import { Later } from '../base/ui/later.tsx'
import { Picture } from '../base/ui/picture.tsx'
import { useModule } from '../base/ui/use-module.ts'
import { SaleDate } from './ahead.tsx'
import { Conditions } from './conditions.tsx'
import type { ShownLots } from './shown-lots.ts'

/** A longer description is folded, so that the lots stay near the top of a phone's screen. */
const foldedLength = 130

export function stageOf(sale: SaleBody, { summary }: ShownLots): 'scheduled' | 'open' | 'over' {
  if (isCalledOff(sale, summary)) return 'over'
  if (summary === undefined || summary.scheduled === summary.count) return 'scheduled'
  // Like a sale without lots, it may still get some, and sell tickets meanwhile.
  if (isEveryLotWithdrawn(summary)) return 'scheduled'
  return summary.over === summary.count ? 'over' : 'open'
}

function Description({ text }: { readonly text: string }): JSX.Element {
  const isUnfolded = useSignal(false)
  const isFolded = text.length > foldedLength && !isUnfolded.value
  const mayHaveAddress = /\S\.\p{L}{2}|:\/\//u.test(text)
  const parts = useModule(mayHaveAddress, () => import('./web-addresses.ts'))?.splitAtAddresses(text)
  return (
    <div>
      <p class="sale-description" dir="auto" data-folded={isFolded}>
        {parts?.map((part, at) =>
          part.url === undefined ? (
            part.text
          ) : (
            <a key={at} href={part.url} dir="ltr" target="_blank" rel="noopener noreferrer nofollow">
              {part.text}
            </a>
          ),
        ) ?? text}
      </p>
      {isFolded && (
        <button
          type="button"
          class="sale-more"
          onClick={() => {
            isUnfolded.value = true
          }}
        >{t`Read more`}</button>
      )}
    </div>
  )
}

/** The description, the reader's next steps and the conditions. */
export function SaleAbout({ sale, children }: Pick<SaleCoverProps, 'sale' | 'children'>): JSX.Element {
  return (
    <div class="sale-intro">
      {sale.description !== undefined && <Description text={sale.description} />}
      {sale.showsCollection && sale.collection !== undefined && (
        <div class="sale-collection">
          <strong>{t`Where to collect`}</strong>
          <Description text={sale.collection} />
        </div>
      )}
      <div class="sale-actions">{children}</div>
      <div class="sale-small-print">
        <Conditions sale={sale} />
        {!sale.draft && <CopyLink path={`sales/${sale.id}/share`} />}
      </div>
    </div>
  )
}

/** Bidding works without this part, so its code loads later. */
function LaterTotal({ saleId }: { readonly saleId: string }): JSX.Element | undefined {
  const code = useModule(true, () => import('../giving/giving.tsx'))
  return code && <code.SaleTotal saleId={saleId} />
}

interface SaleCoverProps {
  readonly sale: SaleBody
  readonly lots: ShownLots
  /** `lots` changes in place, so this number tells Preact to render again. */
  readonly revision: number
  /** A lot is being sold, so the caller shows `SaleAbout` below that lot. */
  readonly isBrief: boolean
  /** A live sale waits for its day. */
  readonly isAhead: boolean
  /** The reader's next steps. */
  readonly children: ComponentChildren
}

export function SaleCover({ sale, lots, isBrief, isAhead, children }: SaleCoverProps): JSX.Element {
  const nowMs = useApp().session.serverNowMs()
  const { coverPicture, currency, draft, place, title } = sale
  const { all, isComplete, totals } = lots
  const stage = stageOf(sale, lots)
  const isOff = isCalledOff(sale, lots.summary)
  const isInterrupted = stage !== 'over' && Boolean(sale.postponed ?? sale.missingBids)
  const interruption = useModule(isInterrupted, () => import('../auction/interruption-note.tsx'))
  const count = lots.ids.length
  const isLiveNow = useIsLiveNow(sale, lots.summary)
  const facts = [
    !isLiveNow && describeKind(sale),
    (count > 0 || !isAhead) && plural(count, { one: t`1 lot`, other: t`${count} lots` }),
    stage === 'over' && !isOff && t`Sale ended`,
  ]
  const hasSchedule = stage !== 'over' && !sale.sections && !isAhead
  const schedule = hasSchedule ? describeSchedule(sale, all[0], nowMs) : undefined
  const results =
    isComplete && totals.sold > 0 && (stage === 'over' || !isSilent(sale))
      ? `${stage === 'over' ? t`Sold` : t`Sold so far`}: ${t`${totals.sold} for a total of ${money(totals.hammer, currency)}`}`
      : undefined
  // Above a live lot, the schedule and the results share one line that is always there, so that the lot does not move.
  const hasOneLine = isBrief && hasAuctioneer(sale)
  const isWaiting = sale.pausedAt !== undefined || (!isLiveNow && (sale.opensAt ?? 0) > nowMs)
  const showsSchedule = schedule !== undefined && (!hasOneLine || isWaiting || results === undefined)
  const closesAt = findClosingTime(sale)
  const isCounting =
    stage === 'open' &&
    !draft &&
    !sale.pausedAt &&
    !hasAuctioneer(sale) &&
    closesAt !== undefined &&
    closesAt > nowMs
  return (
    <header class="sale-cover">
      {coverPicture && <Picture image={coverPicture} alt={coverPicture.alt ?? ''} large />}
      <div class="sale-intro">
        <p class="sale-kind">
          {isLiveNow && <LiveMark />}
          <span class="sale-kind-facts">{facts.filter(Boolean).join(' · ')}</span>
        </p>
        <h1 dir="auto">{title}</h1>
        {(isOff || isEveryLotWithdrawn(lots.summary)) && (
          <p class="sale-off" role="status">
            {isOff ? t`The sale is called off.` : t`All lots have been withdrawn.`}
          </p>
        )}
        {isAhead && <SaleDate sale={sale} />}
        {showsSchedule && (
          <p class="sale-when">
            <Icon name="clock" />
            <span>
              {schedule}{' '}
              {isCounting && <Countdown class="pill" to={closesAt} words={(left) => t`${left} left`} />}
            </span>
          </p>
        )}
        {isCounting && sale.effectiveClosesAt !== undefined && (
          <p class="hint">{t`Extended after an interruption on our side, so that everybody has time to bid`}</p>
        )}
        {interruption && <interruption.InterruptionNote sale={sale} />}
        {place !== undefined && !isAhead && <p class="sale-when">{place}</p>}
        {(hasOneLine ? !showsSchedule : results !== undefined) && <p class="sale-when">{results}</p>}
        {!draft && !isOff && (
          <div class="sale-total" data-has-goal={lots.hasGoal}>
            <Later>
              <LaterTotal saleId={sale.id} />
            </Later>
          </div>
        )}
        {!isBrief && <SaleAbout sale={sale}>{children}</SaleAbout>}
      </div>
    </header>
  )
}
