/** Enters the results that were written on paper while the network was down. */
import type { JSX } from 'preact'
import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { HttpRequestOf } from '../../../protocol/http/http-bodies.ts'
import { callRoute } from '../../core/api/call.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { shortBidMoney } from '../base/bid-money.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { FieldError } from '../base/ui/form.tsx'
import { nameBidder } from '../staff/desk-words.ts'
import { isRefusal, type LotEntry, LotEntryForm } from '../staff/lot-entry.tsx'
import { endOrAsk } from '../staff/missing-bidders.ts'
import { Panel } from '../staff/parts.tsx'
import { Table } from '../staff/table.tsx'
import type { ResultsProps } from './use-results.ts'

export function PaperResults({ sale, rostrum, results }: ResultsProps): JSX.Element {
  const app = useApp()

  async function enter({ lot, paddle, amount }: LotEntry): Promise<string | undefined> {
    if (amount === null) throw new FieldError('amount', t`Enter an amount.`)
    const number = numberOf(lot)
    const price = shortBidMoney(amount, lot)
    const person = t`Paddle ${paddle}`
    const result: HttpRequestOf<'enterPaperResult'> = { paddle, amount, ...pickMultiplier(lot) }
    // A mistyped lot number must not silently take a lot from its buyer.
    const { hammerPrice, purchase, winner } = results.amend(lot)
    if (winner != null && hammerPrice != null && (winner !== `paddle-${paddle}` || hammerPrice !== amount)) {
      const text = t`Lot ${number} is already sold to ${nameBidder(winner, purchase)} for ${shortBidMoney(hammerPrice, lot)}. Use the paper result instead?`
      if (!(await app.ask({ person, amount: price, text }, t`Use the paper result`))) return undefined
      result.overrides = true
    }
    for (;;) {
      try {
        // The override stays in `result`, so that a further question does not bring this one back.
        const sold = await endOrAsk(app.ask, (override) =>
          callRoute(app.http, 'POST /auctions/:id/paper-result', {
            id: lot.id,
            body: Object.assign(result, override),
          }),
        )
        if (sold === undefined) return undefined
        rostrum.learn(sold)
        return t`Lot ${number} sold to paddle ${paddle} for ${price}.`
      } catch (error) {
        if (isRefusal(error, 'reserve_not_met') && !result.belowReserve) {
          const text = t`${price} is below the reserve.`
          if (!(await app.ask({ person, amount: price, text }, t`Sell below the reserve`))) return undefined
          result.belowReserve = true
        } else if (isRefusal(error, 'bid_too_low') && !result.overrides) {
          const text = t`Lot ${number} already has a bid or a buyer at ${price} or more. Use the paper result instead?`
          if (!(await app.ask({ person, amount: price, text }, t`Use the paper result`))) return undefined
          result.overrides = true
        } else throw error
      }
    }
  }

  return (
    <div class="desk-book">
      <Panel title={t`Enter a result`}>
        <LotEntryForm
          sale={sale}
          rostrum={rostrum}
          submit={t`Record the sale`}
          amountLabel={t`Hammer price`}
          sells
          onEntry={enter}
        />
      </Panel>
      <Panel title={t`Paper results`}>
        <p class="hint">{t`If the network fails, keep selling on paper and enter each sold lot here afterwards.`}</p>
        <Table
          rows={rostrum.all.value
            .map(results.amend)
            .filter(({ onPaper, purchase }) => onPaper || purchase?.via === 'paper')}
          keyOf={({ id }) => id}
          empty={t`No results have been entered from paper.`}
          columns={[
            [t`Lot`, (lot) => `${numberOf(lot)} · ${lot.title}`],
            [
              t`Buyer`,
              ({ winner, purchase }) => (winner == null ? '–' : <bdi>{nameBidder(winner, purchase)}</bdi>),
            ],
            [
              t`Hammer price`,
              (lot) => (lot.hammerPrice == null ? '–' : shortBidMoney(lot.hammerPrice, lot)),
              'end',
            ],
          ]}
        />
      </Panel>
    </div>
  )
}
