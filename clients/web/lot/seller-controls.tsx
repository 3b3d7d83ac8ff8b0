/** The controls for an auction that the reader's job permits. An irreversible action needs confirmation. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { AuctionView } from '../../../protocol/auctions/auction-view.ts'
import type { Permission } from '../../../protocol/http/permissions.ts'
import { lotOfId } from '../../../protocol/sales/lots.ts'
import { isPractice } from '../../../protocol/sales/practice.ts'
import { callRoute } from '../../core/api/call.ts'
import { isEnded } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { messageOf } from '../base/errors.ts'
import { hashOf } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Button } from '../base/ui/button.tsx'
import { warnIfFinal } from '../staff/desk-words.ts'
import { describeMissing, endOrAsk } from '../staff/missing-bidders.ts'
import { permissionOfSection, useMay } from '../staff/permissions.tsx'
import { useRecovery } from '../staff/recovery.tsx'
import { RemoveBidsButton } from '../staff/remove-bids.tsx'
import { reopenLot } from '../staff/reopen-lot.ts'
import { SaleScope } from '../staff/sale-scope.tsx'
import { type SendOnce, useSendOnce } from '../staff/use-send-once.ts'

const extendByMs = 300_000

interface Control {
  readonly label: string
  readonly isOffered: boolean
  /** Resolves with `undefined` if it has changed nothing, as when the answer to its own question was no. */
  readonly work: () => Promise<unknown>
  readonly done: string
  readonly question?: string
}

/** A press after a lost response repeats that request, even minutes later. Staff must learn that it added no more time. */
async function extendOnce(
  app: App,
  { closesAt, id }: AuctionView,
  sendOnce: SendOnce,
): Promise<AuctionView | undefined> {
  const extended = await sendOnce({ id }, (key) =>
    callRoute(app.http, 'POST /auctions/:id/extend', { id, body: { byMs: extendByMs }, idempotencyKey: key }),
  )
  if (extended.closesAt > closesAt) return extended
  app.say(t`Your earlier press had already added five minutes. Press again to add five more.`, 'plain')
  return undefined
}

function listControls(
  app: App,
  auction: AuctionView,
  may: (permission: Permission) => boolean,
  { missing, sendOnce }: { readonly missing: string; readonly sendOnce: SendOnce },
): readonly Control[] {
  if (!may('lots.manage')) return []

  const { ask, http } = app
  const { id, status } = auction
  const isLot = lotOfId(id) !== undefined
  // The auctioneer runs a live lot from the desk.
  const isTimed = status === 'open' && auction.live !== true
  const canReopen = may('bids.enter') && isLot && auction.format === 'english'
  const warn = (question: string): string =>
    canReopen ? question : `${question} ${t`You cannot take that back.`}`
  return [
    {
      label: t`Close bidding now`,
      isOffered: isTimed && auction.revealing !== true,
      work: () => http.manage(id, 'close'),
      done: t`The auction is closed.`,
      question: warnIfFinal(
        warn(`${missing} ${t`Close this auction now? The best bid wins if the reserve is met.`}`.trim()),
        auction,
      ),
    },
    {
      label: t`Add 5 minutes`,
      isOffered: isTimed,
      work: () => extendOnce(app, auction, sendOnce),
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
      work: () => endOrAsk(ask, (override) => http.manage(id, 'cancel', override)),
      done: isLot ? t`The lot is withdrawn.` : t`The auction is cancelled.`,
      question: isLot
        ? warnIfFinal(warn(t`Withdraw this lot? It will not be sold.`), auction)
        : t`Cancel this auction? The item will not be sold, and the auction cannot be reopened.`,
    },
    {
      label: t`Reopen`,
      isOffered: isEnded(auction) && canReopen,
      work: () => reopenLot({ ask, http, mayOverride: may('purchases.correct') }, auction),
      done: t`The lot has been reopened.`,
    },
  ].filter(({ isOffered }) => isOffered)
}

interface SellerControlsProps {
  readonly auction: AuctionView
  /** The reader's permissions in the lot's sale. A single item has none, so the reader's role decides. */
  readonly permissions: readonly string[] | undefined
}

export function SellerControls({ auction, permissions }: SellerControlsProps): JSX.Element {
  return (
    <SaleScope permissions={permissions}>
      <ControlPanel auction={auction} />
    </SaleScope>
  )
}

function ControlPanel({ auction }: { readonly auction: AuctionView }): JSX.Element | null {
  const app = useApp()
  const isBusy = useSignal(false)
  const may = useMay()
  const sendOnce = useSendOnce()
  async function run({ done, label, question, work }: Control): Promise<void> {
    if (question !== undefined && !(await app.ask(question, label))) return
    isBusy.value = true
    try {
      if ((await work()) !== undefined) app.say(done, 'good')
    } catch (error) {
      app.say(messageOf(error), 'bad')
    } finally {
      isBusy.value = false
    }
  }
  const saleId = lotOfId(auction.id)?.saleId
  const missing = describeMissing(useRecovery(saleId ?? auction.id))
  const controls = listControls(app, auction, may, { missing, sendOnce })
  const mayMove =
    may(permissionOfSection('results')) &&
    saleId !== undefined &&
    auction.status === 'cancelled' &&
    !isPractice(saleId)
  const mayEdit = may('lots.edit')
  if (controls.length === 0 && !mayMove && (!mayEdit || isEnded(auction))) return null
  return (
    <section class="panel" aria-labelledby="desk-title">
      <h2 id="desk-title">{t`Auctioneer’s controls`}</h2>
      <div class="lot-controls">
        {mayEdit && <a class="button" href={hashOf({ page: 'edit', id: auction.id })}>{t`Edit`}</a>}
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
