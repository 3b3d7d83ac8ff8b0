/** The strip above every page of a demo. It swaps the reader's role, and opens the inbox and the other parts of the tour. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { demoBookId } from '../../../protocol/sales/demo.ts'
import { sentenceFor } from '../base/app.ts'
import type { Route } from '../base/route.ts'
import { t } from '../base/text.ts'
import { useApp } from '../base/ui/app-context.ts'
import { Dialog } from '../base/ui/dialog.tsx'
import { useLive } from '../base/ui/use-live.ts'
import { InboxButton } from './inbox.tsx'
import {
  type FindPage,
  findLatestOrder,
  findRole,
  findStaffPage,
  goAsBidder,
  goAsOperator,
  type Role,
  readOperatorToken,
} from './roles.ts'
import './tour.css'

const roles: readonly Role[] = ['bidder', 'auctioneer', 'organiser']

const nameRole = (role: Role): string =>
  ({ bidder: t`Bidder`, auctioneer: t`Auctioneer`, organiser: t`Organiser` })[role]

/** What to try, as its strong beginning and the rest. */
function suggest(role: Role | undefined, hasKey: boolean): readonly [string, string] {
  if (!hasKey) return [t`Bid on any lot.`, t`The other bidders are simulated.`]
  if (role === 'bidder') return [t`Bid on a gala prize.`, t`A rival outbids you, and the inbox shows it.`]
  if (role === 'auctioneer') return [t`Open a lot,`, t`watch the bids come in, and sell it.`]
  if (role === 'organiser') return [t`Make an announcement,`, t`then extend the bidding.`]
  return [t`Press Bidder`, t`to begin the tour.`]
}

export function TourStrip({ route }: { readonly route: Route }): JSX.Element {
  const app = useApp()
  const isMoreOpen = useSignal(false)
  /** The title of the explanation, while it is shown. */
  const refused = useSignal<string | undefined>(undefined)

  // The screens for the room have no controls, and do not scroll.
  if (route.page === 'projector' || route.page === 'room')
    return <p class="practice-mark">{t`Demo: nothing here is really sold.`}</p>

  const report = (error: unknown): void => app.say(sentenceFor(error), 'bad')

  function openAsBidder(hash: string): void {
    isMoreOpen.value = false
    refused.value = undefined
    goAsBidder(app, hash).catch(report)
  }

  function openAsOperator(title: string, findPage: FindPage): void {
    isMoreOpen.value = false
    goAsOperator(app, findPage).then((isOpen) => {
      if (!isOpen) refused.value = title
    }, report)
  }

  function become(role: Role): void {
    const title = role === 'auctioneer' ? t`Be the auctioneer` : t`Be the organiser`
    if (role === 'bidder') openAsBidder('#/')
    else openAsOperator(title, (operator) => findStaffPage(operator, role))
  }

  const hasKey = readOperatorToken() !== undefined
  const current = findRole(app, route)
  const [deed, rest] = suggest(current, hasKey)
  const hint = (
    <p class="tour-hint">
      {t`Nothing is really sold.`} <strong>{deed}</strong> {rest}
    </p>
  )
  return (
    <section class="tour" aria-label={t`Tour of the demo`}>
      <div class="tour-bar">
        <span class="tour-mark">{t`Demo`}</span>
        {hint}
        <div class="tour-roles">
          <span class="tour-wide">{t`Be the`}</span>
          {roles.map((role) => (
            <button
              key={role}
              type="button"
              class="tour-button"
              aria-pressed={role === current}
              onClick={() => become(role)}
            >
              {nameRole(role)}
            </button>
          ))}
        </div>
        <button
          type="button"
          class="tour-button"
          aria-label={t`More of the tour`}
          onClick={() => {
            isMoreOpen.value = true
          }}
        >
          <span class="tour-wide">{t`More`}</span>
          <svg class="icon tour-dots" viewBox="0 0 24 24" aria-hidden="true">
            <path d="M5 12h.1M12 12h.1M19 12h.1" />
          </svg>
        </button>
        {hasKey && <InboxButton />}
      </div>
      {isMoreOpen.value && (
        <Dialog
          title={t`More of the tour`}
          onClose={() => {
            isMoreOpen.value = false
          }}
        >
          {hint}
          <MoreStops
            onBidderPage={openAsBidder}
            onStaffPage={(findPage) => openAsOperator(t`Be the organiser`, findPage)}
          />
        </Dialog>
      )}
      {refused.value !== undefined && (
        <Dialog
          title={refused.value}
          onClose={() => {
            refused.value = undefined
          }}
        >
          <p>{t`The office and the desk are for the person who started this demo.`}</p>
          <p>{t`Is that you? Open the link that your terminal shows. If it has expired, the command below it prints a new one.`}</p>
          <button
            type="button"
            class="button button-primary"
            onClick={() => {
              refused.value = undefined
            }}
          >{t`Go on as a bidder`}</button>
        </Dialog>
      )}
    </section>
  )
}

interface MoreStopsProps {
  readonly onBidderPage: (hash: string) => void
  readonly onStaffPage: (findPage: FindPage) => void
}

function MoreStops({ onBidderPage, onStaffPage }: MoreStopsProps): JSX.Element {
  // Orders need PostgreSQL, which not every platform has.
  const hasOrders = useLive((http) => http.signInMethods(), []).data?.orders === true
  return (
    <div class="tour-stops">
      <Stop title={t`The exchange`} onPress={() => onBidderPage(`#/book/${demoBookId}`)}>
        {t`Buy and sell silver with play money.`}
      </Stop>
      {hasOrders && (
        <Stop title={t`After-sale orders`} onPress={() => onStaffPage(findLatestOrder)}>
          {t`Follow a sold lot through payment, packing and delivery.`}
        </Stop>
      )}
      <Stop title={t`Reports`} onPress={() => onStaffPage(() => '#/reports')}>
        {t`Download today’s sales or trades.`}
      </Stop>
    </div>
  )
}

interface StopProps {
  readonly title: string
  readonly onPress: () => void
  readonly children: ComponentChildren
}

function Stop({ children, onPress, title }: StopProps): JSX.Element {
  return (
    <button type="button" class="tour-stop" onClick={onPress}>
      <strong>{title}</strong> <span>{children}</span>
    </button>
  )
}
