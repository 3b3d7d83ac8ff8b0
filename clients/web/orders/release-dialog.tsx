/** Shows what a release of one buyer's lots would cover, and releases exactly that. */
import type { JSX } from 'preact'
import type { SaleOrderBody } from '../../../protocol/office/after-sale.ts'
import { callRoute } from '../../core/api/call.ts'
import type { HouseHttp } from '../../core/http/http.ts'
import { money } from '../base/money-text.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { Form } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import { useSnapshot } from '../base/ui/use-snapshot.ts'
import { holdNames } from './hold-texts.ts'

/** Each sale has its own book, and so its own release. A purchase's id begins with that of its book. */
function previewReleases(http: HouseHttp, orders: readonly SaleOrderBody[]) {
  const idsByBook = new Map<string, [string, ...string[]]>()
  for (const { purchaseId = '' } of orders) {
    const bookId = purchaseId.slice(0, purchaseId.lastIndexOf(':'))
    idsByBook.set(bookId, [...(idsByBook.get(bookId) ?? []), purchaseId] as [string, ...string[]])
  }

  return Promise.all(
    Array.from(idsByBook.values(), async ([id, ...otherPurchaseIds]) => {
      const body = { otherPurchaseIds, dryRun: true }
      const {
        amount = 0,
        currency = '',
        holds = [],
        lots = [],
      } = await callRoute(http, 'POST /purchases/:id/release', { id, body })
      return { id, otherPurchaseIds, amount, currency, holds, lots }
    }),
  )
}

interface ReleaseDialogProps {
  readonly orders: readonly [SaleOrderBody, ...SaleOrderBody[]]
  readonly label: string
  readonly onClose: () => void
  readonly onDone?: (() => void) | undefined
}

export function ReleaseDialog({ orders, label, onClose, onDone }: ReleaseDialogProps): JSX.Element {
  const { http } = useApp()
  const [{ buyerId, buyerName = buyerId }] = orders
  const preview = useSnapshot((reader) => previewReleases(reader, orders))

  async function release(): Promise<void> {
    try {
      for (const { amount: expectedAmount, holds, id, otherPurchaseIds } of preview.data ?? [])
        await callRoute(http, 'POST /purchases/:id/release', {
          id,
          body: { otherPurchaseIds, holds, expectedAmount },
        })
    } catch (error) {
      // The refusal then stands beside the present figures.
      await preview.retake()
      throw error
    }
    onClose()
    onDone?.()
  }

  return (
    <Dialog title={buyerName} onClose={onClose}>
      <Loaded from={preview}>
        {(releases) => (
          <Form submit={label} onSubmit={release}>
            {releases.map(({ amount, currency, id, lots }) => (
              <div key={id}>
                <p>
                  <strong>{t`Unpaid or disputed: ${money(amount, currency)}`}</strong>
                </p>
                <ul class="order-released-lots">
                  {lots.map(({ holds, purchaseId, title }) => (
                    <li key={purchaseId}>
                      <bdi>{title}</bdi>{' '}
                      <span class="hint">{holds.map((hold) => holdNames[hold]).join(', ')}</span>
                    </li>
                  ))}
                </ul>
              </div>
            ))}
            <p>{t`Any debt stays on the invoice. A later debt or a lost dispute holds the lots again, unless they have left.`}</p>
          </Form>
        )}
      </Loaded>
    </Dialog>
  )
}
