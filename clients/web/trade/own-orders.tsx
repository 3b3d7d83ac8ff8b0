/** Shows a trader's resting orders in a book and their balances, exactly as the server last reported them. */
import type { JSX } from 'preact'
import type { AccountBody, BookBody } from '../../../protocol/exchange/exchange-answers.ts'
import { InputError } from '../base/errors.ts'
import { locale } from '../base/text.ts'
import { ActionButton } from '../base/ui/form.tsx'
import { Terms } from '../base/ui/terms.tsx'
import { figure } from './trade-model.ts'
import { words } from './trade-words.ts'
import type { Trader } from './use-trader.ts'

const small = 'button button-quiet button-small'

export function OwnOrders({
  book,
  trader,
}: {
  readonly book: BookBody
  readonly trader: Trader
}): JSX.Element {
  const { requests } = trader
  const { next, orders = [] } = trader.account.value ?? {}
  const here = orders.filter(({ bookId }) => bookId === book.id).reverse()
  const formatPrice = (price: number): string => figure(price, book.quote, locale)
  const finish = (request: Promise<void>): Promise<void> =>
    request.catch((error: unknown) => Promise.reject(new InputError(words.failure(error))))
  return (
    <section class="panel" aria-label={words.mine}>
      <div class="ticket-head">
        <h2>{words.mine}</h2>
        {(here.length > 0 || next !== undefined) && (
          <ActionButton
            class={small}
            label={words.cancelAll}
            onPress={() => finish(requests.cancelAll(book.id))}
          />
        )}
      </div>
      {here.length === 0 && <p class="hint">{words.noOrders}</p>}
      <ul class="own-orders">
        {here.map((order) => (
          <li key={`${order.session}/${order.number}`} class="own-order" data-side={order.side}>
            <span class="own-side">{words.side(order.side)}</span>
            <span>{`${order.left} / ${order.quantity}`}</span>
            <span class="own-price">{order.price === 0 ? words.bestPrice : formatPrice(order.price)}</span>
            {order.stopPrice !== undefined && (
              <span class="hint">{`${words.stopPrice} ${formatPrice(order.stopPrice)}`}</span>
            )}
            <ActionButton class={small} label={words.cancel} onPress={() => finish(requests.cancel(order))} />
          </li>
        ))}
      </ul>
      {next !== undefined && <p class="hint">{words.moreOrders}</p>}
    </section>
  )
}

export function Balances({ account }: { readonly account: AccountBody | undefined }): JSX.Element {
  const rows = (account?.balances ?? []).map(({ asset, available, held }) => {
    const note = held === 0 ? '' : ` (${words.held(figure(held, asset, locale))})`
    return [asset, `${figure(available, asset, locale)}${note}`] as const
  })
  return (
    <section class="panel" aria-label={words.balances}>
      <h2>{words.balances}</h2>
      <Terms rows={rows} />
    </section>
  )
}
