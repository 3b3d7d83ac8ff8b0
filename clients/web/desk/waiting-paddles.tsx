/**
 * Lists the paddle requests that are waiting for approval by staff.
 *
 * A new request can have a lower number than a printed paddle, so the whole list is read.
 * Source: docs/internals/spec.md PADDLE1.
 */
import type { JSX } from 'preact'
import type { SaleId } from '../../../protocol/ids.ts'
import type { PaddleBody, PaddlesBody } from '../../../protocol/sales/sale-answers.ts'
import { callRoute } from '../../core/api/call.ts'
import { allPages } from '../base/all-pages.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { DebtWarning } from '../staff/debt-warning.tsx'

/** More are shown once some of these are decided. */
const shownCount = 20

export function WaitingPaddles({ saleId }: { readonly saleId: SaleId }): JSX.Element | null {
  const { http } = useApp()
  const { data: waiting = [], error } = useLive(
    async (http) => {
      const pages = await allPages<number, PaddlesBody>((query) =>
        callRoute(http, 'GET /sales/:id/paddles', { id: saleId, query }),
      )
      return pages.flatMap(({ paddles }) => paddles).filter(({ status }) => status === 'waiting')
    },
    [saleId],
  )

  const decide =
    (bidderId: PaddleBody['bidderId'], status: 'approved' | 'refused') => async (): Promise<void> => {
      await callRoute(http, 'POST /sales/:id/paddles', { id: saleId, body: { bidderId, status } })
    }
  if (waiting.length === 0 && error === undefined) return null
  return (
    <section class="panel" aria-label={t`Paddle requests`}>
      <h2>{t`Paddle requests`}</h2>
      {error !== undefined && <p class="fault">{error}</p>}
      <ul class="desk-waiting">
        {waiting.slice(0, shownCount).map(({ bidderId, name = bidderId, otherDebts, paddle }) => (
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
