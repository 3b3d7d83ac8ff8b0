/**
 * create_market and create_book: create a market, and an order book within it.
 *
 * Input: ids, the account that receives fees, the terms of a book. Replies: done (also if it already exists
 * with the same terms) · exists_already (with other terms) · market_not_found · terms_invalid ·
 * limit_exceeded. Events: act_done.
 *
 * Invariant: a market and its terms never change. A new book is closed.
 * Source: docs/internals/spec.md MARKET1.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { isWithin } from '../../core/limits.ts'
import { refuse } from '../../core/refuse.ts'
import { publishOperatorAct } from '../house/acts.ts'
import { Book } from './book.ts'
import { type BookTerms, bookTerms, type CreateBook, type CreateMarket } from './commands.ts'
import { Market } from './market.ts'
import { Account } from './order.ts'

const done: Reply = { ok: true, type: 'done' }

/** A larger fee or band is assumed to be a mistake. */
const ppmMax = 500_000

export function createMarket(context: ApplyContext, command: CreateMarket): Reply {
  const { changes, exchange, limits } = context.state
  const { by, feesTo, marketId: object, type: act } = command
  const known = exchange.markets.get(object)
  if (known !== undefined) return known.feesTo === feesTo ? done : refuse('exists_already')
  if (object.includes(':')) return refuse('terms_invalid')
  if (exchange.markets.size >= limits.marketsMax) return refuse('limit_exceeded')
  const market = new Market(exchange.next(), object, feesTo)
  exchange.markets.set(object, market)
  const fees = new Account(exchange.next(), market.ordinal, feesTo)
  exchange.addAccount(market, fees)
  changes.touch(market)
  changes.touch(fees)
  publishOperatorAct(context, { act, object }, by)
  return done
}

export function createBook(context: ApplyContext, command: CreateBook): Reply {
  const { changes, exchange, limits } = context.state
  const { bookId: object, by, terms, type: act } = command
  const known = exchange.books.get(object)
  if (known !== undefined) return areEqual(known.terms, terms) ? done : refuse('exists_already')
  const market = exchange.markets.get(object.slice(0, Math.max(0, object.indexOf(':'))))
  if (market === undefined) return refuse('market_not_found')
  if (!areValid(terms) || object.endsWith(':')) return refuse('terms_invalid')
  const assets = new Set([...market.assets, terms.base, terms.quote])
  if (exchange.books.size >= limits.booksMax || assets.size > limits.assetsPerMarketMax)
    return refuse('limit_exceeded')
  const book = new Book(exchange.next(), market, object, terms)
  exchange.books.set(object, book)
  changes.touch(market)
  changes.touch(book)
  publishOperatorAct(context, { act, object }, by)
  return done
}

function areEqual(one: BookTerms, other: BookTerms): boolean {
  return String(bookTerms.encode(one)) === String(bookTerms.encode(other))
}

function areValid(terms: BookTerms): boolean {
  const { base, dynamicBandPpm, lotUnits, makerPpm, protectionPpm, quote, staticBandPpm, takerPpm } = terms
  const parts = [makerPpm, takerPpm, staticBandPpm, dynamicBandPpm, protectionPpm]
  if (base === '' || quote === '' || base === quote || terms.tick === 0 || lotUnits === 0) return false
  return (
    parts.every((part) => isWithin(part, 0, ppmMax)) && (dynamicBandPpm === 0) === (terms.volatilityMs === 0)
  )
}
