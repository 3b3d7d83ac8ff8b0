/** Enters and lists the written and telephone bids that clerks take. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { PricedLot } from '../../../protocol/auctions/lot-prices.ts'
import { pickMultiplier } from '../../../protocol/auctions/multiplier.ts'
import type { WrittenBid, WrittenBidsBody } from '../../../protocol/sales/live-sales.ts'
import { callRoute } from '../../core/api/call.ts'
import { isEnded } from '../../core/index.ts'
import { numberOf } from '../auction/sale-lots.ts'
import { allPages } from '../base/all-pages.ts'
import { shortBidMoney } from '../base/bid-money.ts'
import { InputError } from '../base/errors.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { ActionButton, FieldError } from '../base/ui/form.tsx'
import { Loaded } from '../base/ui/load.tsx'
import type { Question } from '../base/ui/question.ts'
import { type Live, useLive } from '../base/ui/use-live.ts'
import { nameBidder } from '../staff/desk-words.ts'
import { isRefusal, type LotEntry, LotEntryForm } from '../staff/lot-entry.tsx'
import { Panel, SelectField } from '../staff/parts.tsx'
import type { DeskProps } from '../staff/rostrum.ts'
import { Table } from '../staff/table.tsx'

const kindWords = { written: t`Written bid`, telephone: t`Telephone bid` }

export function WrittenBids({ sale, rostrum }: DeskProps): JSX.Element {
  const app = useApp()
  const { http } = app
  const kind = useSignal<WrittenBid['kind']>('written')
  const bids = useLive(
    async (http) => {
      const pages = await allPages<string, WrittenBidsBody>((query) =>
        callRoute(http, 'GET /sales/:id/written-bids', { id: sale.id, query }),
      )
      return pages.flatMap((page) => page.bids)
    },
    [sale.id],
  )

  async function enter({ lot, paddle, amount }: LotEntry): Promise<string | undefined> {
    const number = numberOf(lot)
    if (isEnded(lot)) throw new FieldError('lot', t`Lot ${number} has ended.`)
    if (amount === null && kind.value === 'written') throw new FieldError('amount', t`Enter an amount.`)
    const bid = { paddle, kind: kind.value, ...(amount !== null && { amount, ...pickMultiplier(lot) }) }
    try {
      await callRoute(http, 'POST /auctions/:id/written-bid', { id: lot.id, body: bid })
    } catch (error) {
      if (isRefusal(error, 'state_changed'))
        throw new FieldError(
          'amount',
          t`This bid has already been placed. You can raise it. For any other change, first use “Remove bids…” on the lot.`,
        )
      const { price } = isRefusal(error, 'bid_too_low') ? await http.auction(lot.id) : { price: null }
      if (price !== null) throw new FieldError('amount', t`Bidding is at ${shortBidMoney(price, lot)}.`)
      if (isRefusal(error, 'bid_too_low'))
        throw new FieldError('amount', t`The opening bid is ${shortBidMoney(lot.openingBid, lot)}.`)
      if (!isRefusal(error, 'would_lower')) throw error
      const question = t`Paddle ${paddle} already has a higher bid on lot ${number}. Replace it?`
      if (!(await app.ask(askAboutBid(bid, lot, question), t`Replace the bid`))) return undefined
      await callRoute(http, 'POST /auctions/:id/written-bid', {
        id: lot.id,
        body: { ...bid, mayLower: true },
      })
    }
    return t`Entered for lot ${number}, paddle ${paddle}.`
  }

  return (
    <div class="desk-book">
      <Panel title={t`Enter a bid`}>
        <LotEntryForm
          sale={sale}
          rostrum={rostrum}
          submit={t`Enter the bid`}
          amountLabel={t`Maximum bid`}
          amountHint={
            kind.value === 'telephone'
              ? t`Optional. It runs only if you release it at the rostrum.`
              : undefined
          }
          keepsPaddle
          onEntry={enter}
        >
          <SelectField label={t`Kind of bid`} name="kind" value={kind} options={Object.entries(kindWords)} />
        </LotEntryForm>
      </Panel>
      <BidList sale={sale} rostrum={rostrum} bids={bids} />
    </div>
  )
}

/** A telephone bid may have no amount. */
function askAboutBid(
  { amount, paddle }: Pick<WrittenBid, 'amount' | 'paddle'>,
  lot: PricedLot,
  text: string,
): Question {
  return amount === undefined
    ? text
    : { person: t`Paddle ${paddle}`, amount: shortBidMoney(amount, lot), text }
}

function BidList({
  sale,
  rostrum,
  bids,
}: DeskProps & { readonly bids: Live<readonly WrittenBid[]> }): JSX.Element {
  const app = useApp()
  const upcoming = new Set(
    rostrum.all.value.filter(({ status }) => status === 'scheduled').map(({ id }) => id),
  )
  const lots = new Map(rostrum.all.value.map((lot) => [lot.id, lot]))
  const findPricing = ({ auctionId }: WrittenBid): PricedLot => lots.get(auctionId) ?? sale

  async function withdraw(bid: WrittenBid): Promise<void> {
    const { auctionId, lot, paddle } = bid
    const question = t`Withdraw the bid of paddle ${paddle} on lot ${lot}?`
    if (!(await app.ask(askAboutBid(bid, findPricing(bid), question), t`Withdraw`))) return
    await callRoute(app.http, 'POST /auctions/:id/withdraw-written-bid', {
      id: auctionId,
      body: { paddle },
    }).catch((error: unknown) => {
      if (!isRefusal(error, 'state_changed')) throw error
      throw new InputError(
        t`This bid has already been placed. To take it back, use “Remove bids…” on the lot.`,
      )
    })
  }

  return (
    <Panel title={t`Written and telephone bids`}>
      <p class="hint">{t`Maximum bids that bidders left online are secret, and are not listed.`}</p>
      <Loaded from={bids}>
        {(rows) => (
          <Table
            rows={rows}
            keyOf={({ lot, paddle }) => `${lot} ${paddle}`}
            empty={t`No bids have been entered.`}
            columns={[
              [t`Lot`, ({ lot, title }) => `${lot} · ${title}`],
              [t`Bidder`, (bid) => <bdi>{nameBidder(`paddle-${bid.paddle}`, bid)}</bdi>],
              [
                t`Kind of bid`,
                (bid) => `${kindWords[bid.kind]} ${(bid.kind === 'telephone' && bid.phone) || ''}`,
              ],
              [
                t`Maximum bid`,
                (bid) => (bid.amount === undefined ? '–' : shortBidMoney(bid.amount, findPricing(bid))),
                'end',
              ],
              [
                t`Actions`,
                (bid) =>
                  upcoming.has(bid.auctionId) && (
                    <ActionButton
                      class="button button-small"
                      label={t`Withdraw`}
                      about={`${t`Lot ${bid.lot}`}, ${t`paddle ${bid.paddle}`}`}
                      onPress={() => withdraw(bid)}
                    />
                  ),
                'end',
              ],
            ]}
          />
        )}
      </Loaded>
    </Panel>
  )
}
