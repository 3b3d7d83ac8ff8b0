/** The seller's and operator's controls for an auction. An irreversible action needs confirmation. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { callRoute } from '../../core/api/call.ts'
import { type HouseHttp, isEnded } from '../../core/index.ts'
import { messageOf } from '../base/errors.ts'
import { promiseMail } from '../base/mail-promise.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Button } from '../base/ui/button.tsx'
import { explainReopening, warnIfFinal } from '../staff/desk-words.ts'
import { useMay } from '../staff/permissions.tsx'
import { RemoveBidsButton } from '../staff/remove-bids.tsx'

const extendByMs = 300_000

interface Control {
  readonly label: string
  readonly isOffered: boolean
  readonly work: () => Promise<unknown>
  readonly done: string
  readonly question?: string
}

function listControls(http: HouseHttp, auction: AuctionView, mayReopen: boolean): readonly Control[] {
  const { id, status } = auction
  const isLot = lotOfId(id) !== undefined
  // The auctioneer runs a live lot from the desk.
  const isTimed = status === 'open' && auction.live !== true
  const canReopen = mayReopen && isLot && auction.format === 'english'
  const warn = (question: string): string =>
    canReopen ? question : `${question} ${t`You cannot take that back.`}`
  return [
    {
      label: t`Close bidding now`,
      isOffered: isTimed && auction.revealing !== true,
      work: () => http.manage(id, 'close'),
      done: t`The auction is closed.`,
      question: warnIfFinal(
        warn(t`Close this auction now? The best bid wins if the reserve is met.`),
        auction,
      ),
    },
    {
      label: t`Add 5 minutes`,
      isOffered: isTimed,
      work: () => http.extend(id, { byMs: extendByMs }),
      done: t`Extended by five minutes.`,
    },
    {
      label: t`Pause`,
      isOffered: status === 'open',
      work: () => http.manage(id, 'pause'),
      done: t`The auction is paused.`,
    },
    {
      label: t`Resume`,
      isOffered: status === 'paused',
      work: () => http.manage(id, 'resume'),
      done: t`The auction has resumed.`,
    },
    {
      label: isLot ? t`Withdraw` : t`Cancel`,
      isOffered: !isEnded(auction),
      work: () => http.manage(id, 'cancel'),
      done: isLot ? t`The lot is withdrawn.` : t`The auction is cancelled.`,
      question: isLot
        ? warnIfFinal(warn(t`Withdraw this lot? It will not be sold.`), auction)
        : t`Cancel this auction? The item will not be sold, and the auction cannot be reopened.`,
    },
    {
      label: t`Reopen`,
      // The server still refuses a lot that is paid for.
      isOffered: isEnded(auction) && canReopen,
      work: () => callRoute(http, 'POST /auctions/:id/reopen', { id }).catch(explainReopening),
      done: t`The lot has been reopened.`,
      question: `${t`Reopen this lot? Its result will be cancelled.`} ${promiseMail(t`Bidders who get e-mail alerts are told.`)}`,
    },
  ].filter(({ isOffered }) => isOffered)
}

export function SellerControls({ auction }: { readonly auction: AuctionView }): JSX.Element | null {
  const app = useApp()
  const isBusy = useSignal(false)
  const mayReopen = useMay()('bids.enter')
  async function run({ done, label, question, work }: Control): Promise<void> {
    if (question !== undefined && !(await app.ask(question, label))) return
    isBusy.value = true
    try {
      await work()
      app.say(done, 'good')
    } catch (error) {
      app.say(messageOf(error), 'bad')
    } finally {
      isBusy.value = false
    }
  }
  const controls = listControls(app.http, auction, mayReopen)
  const saleId = lotOfId(auction.id)?.saleId
  const mayMove = saleId !== undefined && auction.status === 'cancelled' && !isPractice(saleId)
  if (controls.length === 0 && !mayMove) return null
  return (
    <section class="panel" aria-labelledby="desk-title">
      <h2 id="desk-title">{t`Auctioneer’s controls`}</h2>
      <div class="lot-controls">
        <a class="button" href={hashOf({ page: 'edit', id: auction.id })}>{t`Edit`}</a>
        {controls.map((one) => (
          <Button key={one.label} isBusy={isBusy.value} onPress={() => void run(one)}>
            {one.label}
          </Button>
        ))}
        {mayMove && (
          <a
            class="button"
            href={hashOf({ page: 'manage', id: saleId, section: 'results' })}
          >{t`Move to another sale`}</a>
        )}
        {saleId && <RemoveBidsButton class="button" saleId={saleId} lot={auction} />}
      </div>
    </section>
  )
}
