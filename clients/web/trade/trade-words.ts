/**
 * The texts of the exchange pages. Amounts and times use the reader's regional format if it matches the
 * page's language.
 */
import type { BookPhase, Side } from '../../../protocol/exchange/exchange.ts'
import { sentenceFor } from '../base/app.ts'
import { locale, plural, t } from '../base/text.ts'
import { figure } from './trade-model.ts'

const texts = {
  markets: t`Markets`,
  market: t`Market`,
  lastPrice: t`Last price`,
  none: t`No trades yet`,
  noBooks: t`No markets are open yet.`,
  noBooksHint: t`Please check back later.`,
  price: t`Price`,
  lots: t`Lots`,
  total: t`Total`,
  spread: t`Spread`,
  offers: t`Order book`,
  trades: t`Trades`,
  noTrades: t`Trades appear here as they happen.`,
  minutes: t`Price by minute`,
  depth: t`Depth`,
  order: t`Your order`,
  buy: t`Buy`,
  sell: t`Sell`,
  bestPrice: t`market price`,
  priceHint: t`Leave the price empty to trade immediately at the best available price.`,
  more: t`More`,
  force: t`Time in force`,
  gtc: t`Until cancelled`,
  day: t`Day order`,
  ioc: t`Immediate or cancel`,
  fok: t`Fill or kill`,
  stopPrice: t`Stop price`,
  postOnly: t`Post only (do not trade immediately)`,
  sending: t`Sending…`,
  disconnected: t`Not connected`,
  costs: (amount: string) => t`${amount} before fees`,
  quantityFault: t`Enter a whole number of lots.`,
  priceFault: t`Enter a valid price.`,
  tickFault: (tick: string) => t`The price must be a multiple of ${tick}.`,
  rests: (lots: number) =>
    plural(lots, {
      one: t`1 lot is open in the order book.`,
      other: t`${lots} lots are open in the order book.`,
    }),
  decided: t`We could not confirm the result. If the order is not listed in your orders or trades, place it again.`,
  notKnown: t`No response yet. Retrying; your order will not be placed twice.`,
  mine: t`Your orders`,
  noOrders: t`You have no open orders.`,
  cancel: t`Cancel`,
  cancelAll: t`Cancel all`,
  moreOrders: t`Some orders are not shown. “Cancel all” cancels those too.`,
  balances: t`Your balances`,
  held: (amount: string) => t`${amount} held`,
  signIn: t`Sign in to trade.`,
  signInLabel: t`Sign in`,
  demoSignIn: t`Register or sign in, and trade with play money.`,
  demoAccount: t`While the demo runs, it opens an account with play money for everybody who registers.`,
  notATrader: t`Staff accounts cannot trade. Open this page in a private window, and register there.`,
  noAccount: t`You have no account in this market. Ask the auction house to open one.`,
}

const phases: Readonly<Record<BookPhase, string>> = {
  pre_open: t`Pre-open`,
  opening_auction: t`Opening auction`,
  continuous: t`Open`,
  closing_auction: t`Closing auction`,
  volatility_auction: t`Volatility auction`,
  halted: t`Halted`,
  closed: t`Closed`,
  uncrossing: t`Auction ends`,
}

export const words = {
  ...texts,
  /** A book's last price with its asset. */
  last: (price: number | undefined, quote: string): string =>
    price ? `${figure(price, quote, locale)} ${quote}` : texts.none,
  phase: (phase: BookPhase): string => phases[phase],
  side: (side: Side): string => (side === 'buy' ? texts.buy : texts.sell),
  failure: sentenceFor,
}
