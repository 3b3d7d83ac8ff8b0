/** The bidding page. `Standing` and `Lot` follow the same lot, and neither works out who leads. */
import {
  amountText,
  connect,
  formatAmount,
  type LotSnapshot,
  type LotStanding,
  parseAmount,
} from 'martillo/client'
import { type ReactNode, StrictMode, useState, useSyncExternalStore } from 'react'
import { createRoot } from 'react-dom/client'
import type { PageData } from './shop.ts'

const { auctionId, martilloUrl, userName }: PageData = await (await fetch('/page.json')).json()

/** A visitor has no token and only watches. After any other failure, the client asks again. */
async function fetchToken(): Promise<string | undefined> {
  const response = await fetch('/token', { method: 'POST' })
  if (response.status === 401) return undefined
  if (!response.ok) throw new Error(`the shop responded with ${response.status}`)
  return await response.text()
}

// A lazy session has a socket only while a component shows a lot, so nothing has to close it.
const { session } = connect(martilloUrl, { token: fetchToken, lazy: true })

function useLot(id: string): LotSnapshot {
  const lot = session.lot(id)
  return useSyncExternalStore(lot.subscribe, lot.getSnapshot, lot.getServerSnapshot)
}

const standings: Record<LotStanding, string> = {
  none: '',
  bid: 'Your bid is in',
  leading: 'You are in the lead',
  outbid: 'You were outbid',
  won: 'You won',
  unsold: 'Not sold',
  withdrawn: 'Withdrawn',
}

function Standing(): ReactNode {
  const { isLive, standing } = useLot(auctionId)
  return <strong role="status">{isLive ? standings[standing] : 'Connecting…'}</strong>
}

function Lot(): ReactNode {
  const { auction, refusal } = useLot(auctionId)
  const [problem, setProblem] = useState('')
  if (auction === undefined) return refusal?.message
  const { askingBid, currency, price, status, title } = auction

  async function bid(form: FormData): Promise<void> {
    const typed = parseAmount(String(form.get('amount')), currency)
    if (!typed.ok) return setProblem(`Enter an amount such as ${amountText(askingBid, currency)}.`)

    const response = await session.placeBid({ auctionId, amount: typed.amount }).catch(() => undefined)
    if (response === undefined) setProblem('The bid got no response. Check the price before you bid again.')
    else setProblem(response.type === 'bid_accepted' ? '' : `The bid was refused (${response.code}).`)
  }

  return (
    <main>
      <h1>{title}</h1>
      <p>{price === null ? 'No bids yet' : `Price: ${formatAmount(price, currency)}`}</p>
      {userName !== undefined && status === 'open' && (
        <form action={bid}>
          <label>
            Your maximum, at least {formatAmount(askingBid, currency)}
            <input name="amount" inputMode="decimal" required />
          </label>
          <button type="submit">Bid</button>
        </form>
      )}
      <p role="alert">{problem}</p>
    </main>
  )
}

function SignIn(): ReactNode {
  return (
    <form method="post" action="/sign-in">
      <label>
        User <input name="user" autoComplete="username" />
      </label>
      <label>
        Password <input name="password" type="password" autoComplete="current-password" />
      </label>
      <button type="submit">Sign in</button>
    </form>
  )
}

createRoot(document.getElementById('shop') as HTMLElement).render(
  <StrictMode>
    <header>
      <span>{userName ?? 'Sign in to bid'}</span>
      <Standing />
    </header>
    <Lot />
    {userName === undefined && <SignIn />}
  </StrictMode>,
)
