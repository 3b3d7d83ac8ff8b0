/** Shows one order: its status, past and remaining steps, and charges. The wording is in `order-steps.ts`. */
import type { JSX } from 'preact'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { Banner } from '../auction/banner.tsx'
import { t } from '../base/text.ts'
import { Terms } from '../base/ui/terms.tsx'
import { momentInWords } from '../base/words.ts'
import { isEnded, type OrderStep, orderLine, orderTerms, stepsOf } from './order-steps.ts'
import './orders.css'

export function OrderView({ order }: { readonly order: SaleOrderBody }): JSX.Element {
  const nowText = order.waitsForStaff || order.hold ? t`waiting` : t`in progress`
  return (
    <div class="order">
      <Banner line={orderLine(order)} />
      <ol class="steps" aria-label={t`Order progress`} data-ended={String(isEnded(order))}>
        {stepsOf(order).map((step, at) => (
          <Step key={at} step={step} nowText={nowText} />
        ))}
      </ol>
      <Terms rows={orderTerms(order)} />
      {(order.position?.toAsk ?? 0) > (order.due ?? 0) && (
        <p class="hint">{t`The amount due is for the buyer’s whole bill in this sale.`}</p>
      )}
      <p class="hint">{t`Order ${order.id}`}</p>
    </div>
  )
}

function Step({
  step: { atMs, text, tone },
  nowText,
}: {
  readonly step: OrderStep
  readonly nowText: string
}): JSX.Element {
  const isToday = atMs !== undefined && new Date(atMs).toDateString() === new Date().toDateString()
  return (
    <li class="step" data-tone={tone} aria-current={tone === 'now' ? 'step' : undefined}>
      <span>{text}</span>
      {atMs === undefined ? (
        <span class="step-time">{tone === 'now' && nowText}</span>
      ) : (
        <time class="step-time" dateTime={new Date(atMs).toISOString()}>
          {isToday ? momentInWords(atMs, undefined, 'second') : momentInWords(atMs)}
        </time>
      )}
    </li>
  )
}
