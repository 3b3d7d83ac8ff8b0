/** The lots around the current one, and a field for going to any lot. */
import type { JSX } from 'preact'
import { useLayoutEffect } from 'preact/hooks'
import { takesAdvanceBids } from '../../../protocol/auctions/advance-bids.ts'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { statusInWords } from '../auction/auction-card.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { shortBidMoney } from '../base/bid-money.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Picture } from '../base/ui/picture.tsx'
import { useWatchedLot } from '../base/ui/use-watched-lot.ts'
import { findLot } from '../staff/desk-model.ts'
import type { Rostrum } from '../staff/rostrum.ts'
import { fieldIds } from './shortcuts.tsx'
import type { Results } from './use-results.ts'

const beforeCount = 2
const shownCount = 9

function describeLot(lot: AuctionView): string {
  const { hammerPrice, openingBid, price, status } = lot
  if (hammerPrice != null) return `${statusInWords('sold')} ${shortBidMoney(hammerPrice, lot)}`
  return status === 'scheduled' ? t`from ${shortBidMoney(price ?? openingBid, lot)}` : statusInWords(status)
}

/** The sale's stream reports no bids, so a listed lot that takes them needs a watch. */
function AdvanceWatch({ lot, rostrum }: { readonly lot: AuctionView; readonly rostrum: Rostrum }): null {
  const { auction } = useWatchedLot(takesAdvanceBids(lot) ? lot.id : undefined)
  useLayoutEffect(() => {
    // The rostrum must learn of the call from the stream, which also moves it to that lot.
    if (auction !== undefined && takesAdvanceBids(auction)) rostrum.learn(auction)
  }, [auction])
  return null
}

export function LotOrder({
  rostrum,
  results,
  current,
}: {
  readonly rostrum: Rostrum
  readonly results: Results
  readonly current: AuctionView
}): JSX.Element {
  const app = useApp()
  const all = rostrum.all.value
  const place = all.findIndex(({ id }) => id === current.id)
  const first = Math.max(0, Math.min(place - beforeCount, all.length - shownCount))
  function go(form: HTMLFormElement): void {
    const { value } = form.elements.namedItem('lot') as HTMLInputElement
    const lot = findLot(all, value)
    if (lot === undefined) {
      app.say(t`There is no lot ${value}.`, 'bad')
      return
    }
    rostrum.choose(lot.id)
    form.reset()
    document.getElementById(fieldIds.entry)?.focus()
  }
  return (
    <section class="panel desk-lots" aria-label={t`Lots`}>
      <form
        onSubmit={(event) => {
          event.preventDefault()
          go(event.currentTarget)
        }}
      >
        <h2>{t`Lots`}</h2>
        <input
          id={fieldIds.lot}
          name="lot"
          aria-label={t`Go to lot`}
          placeholder={t`Go to lot`}
          autocomplete="off"
          required
        />
      </form>
      <ol class="desk-order">
        {all.slice(first, first + shownCount).map((lot) => (
          <li key={lot.id}>
            <AdvanceWatch lot={lot} rostrum={rostrum} />
            <button type="button" aria-current={lot.id === current.id} onClick={() => rostrum.choose(lot.id)}>
              <Picture item={lot.item} />
              <span>
                <span class="desk-order-title">
                  <strong>{numberOf(lot)}</strong> {lot.title}
                </span>
                <small>{describeLot(results.amend(lot))}</small>
              </span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  )
}
