/**
 * Lists the paddle requests that are waiting for approval by staff.
 *
 * A new request can have a lower number than a printed paddle, so the whole list is read whenever the number of paddles changes.
 * Source: docs/reference/spec.md PADDLE1.
 */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import type { SaleId } from '../../../protocol/ids.ts'
import type { PaddleBody, PaddlesBody } from '../../../protocol/sales/sale-answers.ts'
import { allPages } from '../base/all-pages.ts'
import { Rereading } from '../base/rereading.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { DebtWarning } from '../staff/debt-warning.tsx'

/** More are shown once some of these are decided. */
const shownCount = 20

export function WaitingPaddles({ saleId }: { readonly saleId: SaleId }): JSX.Element | null {
  const { http, session } = useApp()
  const waiting = useSignal<readonly PaddleBody[]>([])
  useLayoutEffect(() => {
    let countSeen = 0
    const reading = new Rereading(async () => {
      const { paddles: count } = await http.sale(saleId)
      if (count === countSeen && waiting.peek().length === 0) return
      const pages = await allPages<number, PaddlesBody>((query) => http.paddles(saleId, query))
      countSeen = count
      waiting.value = pages.flatMap(({ paddles }) => paddles).filter(({ status }) => status === 'waiting')
    })
    const stop = session.listen('office', saleId, reading.request)
    return () => {
      stop()
      reading.stop()
    }
  }, [saleId])

  const decide =
    (bidderId: PaddleBody['bidderId'], status: 'approved' | 'refused') => async (): Promise<void> => {
      await http.admitBidder(saleId, { bidderId, status })
      waiting.value = waiting.value.filter((one) => one.bidderId !== bidderId)
    }
  if (waiting.value.length === 0) return null
  return (
    <section class="panel" aria-label={t`Paddle requests`}>
      <h2>{t`Paddle requests`}</h2>
      <ul class="desk-waiting">
        {waiting.value.slice(0, shownCount).map(({ bidderId, name = bidderId, otherDebts, paddle }) => (
          <li key={paddle}>
            <span>
              <strong>{paddle}</strong> <bdi>{name}</bdi>
              <DebtWarning personId={bidderId} debts={otherDebts} />
            </span>
            <ActionButton
              label={t`Approve`}
              about={t`paddle ${paddle}`}
              onPress={decide(bidderId, 'approved')}
            />
            <ActionButton
              class="button button-quiet"
              label={t`Refuse`}
              about={t`paddle ${paddle}`}
              onPress={decide(bidderId, 'refused')}
            />
          </li>
        ))}
      </ul>
    </section>
  )
}
