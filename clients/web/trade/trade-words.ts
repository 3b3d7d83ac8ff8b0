/**
 * What the pages of the exchange say.
 * Invariant: amounts and times are written as in the reader's own region, where that has the language of the page.
 */
import type { BookPhase, Side } from '../../../protocol/exchange.ts'
import { sentenceFor } from '../base/app.ts'
import { locale, plural, t } from '../base/text.ts'

const texts = {
  markets: t`Markets`,
  market: t`Market`,
  lastPrice: t`Last price`,
  none: t`No trade yet`,
  noBooks: t`Nothing is traded here yet.`,
  noBooksHint: t`The operator opens markets: npx martillo market create`,
  toMarkets: t`To the markets`,
  tryAgain: t`Try again`,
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
  bestPrice: t`the best`,
  priceHint: t`Without a price it takes what there is at once.`,
  more: t`More`,
  force: t`How long`,
  gtc: t`Until cancelled`,
  day: t`For the day`,
  ioc: t`Now or never`,
  fok: t`All of it now, or nothing`,
  stopPrice: t`Wait for a trade at`,
  postOnly: t`Only if it does not trade at once`,
  sending: t`Sending…`,
  disconnected: t`Not connected`,
  costs: (amount: string) => t`${amount} without fees`,
  quantityFault: t`A whole number of lots.`,
  priceFault: t`That is no price here.`,
  tickFault: (tick: string) => t`Prices here are multiples of ${tick}.`,
  rests: (lots: number) =>
    plural(lots, { one: t`1 lot waits in the book.`, other: t`${lots} lots wait in the book.` }),
  done: t`Done: nothing of it waits.`,
  decided: t`This was decided while the answer was lost. If it is not among your orders or trades, place it again.`,
  notKnown: t`No answer yet. The same order is sent again; it counts once.`,
  mine: t`Your orders`,
  noOrders: t`None waits at the moment.`,
  cancel: t`Cancel`,
  cancelAll: t`Cancel all`,
  moreOrders: t`There are more. Cancelling all ends those, too.`,
  balances: t`You have`,
  held: (amount: string) => t`${amount} held`,
  signIn: t`To trade, tell the house who you are.`,
  signInLabel: t`Sign in`,
  noAccount: t`You have no account in this market. The house opens one for you.`,
}

const phases: Readonly<Record<BookPhase, string>> = {
  pre_open: t`Before the opening`,
  opening_auction: t`Opening auction`,
  continuous: t`Open`,
  closing_auction: t`Closing auction`,
  volatility_auction: t`Auction after a price move`,
  halted: t`Halted`,
  closed: t`Closed`,
  uncrossing: t`Auction ends`,
}

export const tradeWords = {
  ...texts,
  /** For amounts and times. */
  locale,
  phase: (phase: BookPhase): string => phases[phase],
  side: (side: Side): string => (side === 'buy' ? texts.buy : texts.sell),
  failure: sentenceFor,
}
export type TradeWords = typeof tradeWords
