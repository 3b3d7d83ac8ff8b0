/**
 * The entry point `martillo/client/api`: a typed call for each HTTP operation, named by its id in `/openapi.json`.
 *
 * The types follow from `protocol/operations`, and `routes.ts` is generated from it. The office and the command line use
 * these calls. Bidders' pages use `call.ts` instead, so a new operation adds nothing to them.
 */
import type { RequestId } from '../../../protocol/ids.ts'
import type { OperationId, OperationOf } from '../../../protocol/operations/index.ts'
import { type HttpRequester, queryText } from '../http/http-requester.ts'
import { type AnyInput, type Arguments, fillPath, type Output } from './call.ts'
import { type Route, routes } from './routes.ts'

export type { AuctionItem } from '../../../protocol/auctions/item.ts'
export type { InvoiceBody as Invoice } from '../../../protocol/office/billing/invoices.ts'
export type { PurchaseRecord as Purchase } from '../../../protocol/office/billing/purchases.ts'
export type { PurchaseOffer as Offer } from '../../../protocol/office/billing/resale.ts'
export type { Input, Output } from './call.ts'

/** Opening a WebSocket and redirecting a browser are the only operations without a call. */
export type Api = {
  readonly [Id in OperationId as OperationOf<Id>['status'] extends 101 | 303 ? never : Id]: (
    ...input: Arguments<Id>
  ) => Promise<Output<Id>>
}

type Http = Pick<HttpRequester, 'call' | 'exchange' | 'send'>

/** Creates the calls on a client from `connectHttp`, whose token, retries and errors they share. */
export function createApi(http: Http): Api {
  const calls = Object.entries(routes).map(([id, route]) => [
    id,
    (input: AnyInput = {}) => send(http, route, input),
  ])
  return Object.fromEntries(calls) as Api
}

const apis = new WeakMap<Http, Api>()

/** Like `createApi`, but creates the calls only once for each client. */
export function apiOf(http: Http): Api {
  const api = apis.get(http) ?? createApi(http)
  apis.set(http, api)
  return api
}

async function send(http: Http, [method, pattern, result]: Route, input: AnyInput): Promise<unknown> {
  const { body = {}, file, idempotencyKey, query = {}, type = 'application/json' } = input
  const path = fillPath(pattern, input) + queryText(query)
  const key = idempotencyKey as RequestId | undefined

  // `send` lets a page check a body first. It would also queue orders, which these calls leave to `http.order`.
  const isPlainWrite = method !== 'GET' && file === undefined && !pattern.startsWith('/orders')
  if (isPlainWrite && (result === 'json' || result === 'none')) {
    const answer = await http.send(method, path, body, key, input)
    return result === 'json' ? answer : undefined
  }

  const content = method === 'GET' ? undefined : { ...input, body: file ?? JSON.stringify(body), type, key }
  if (result === 'json') return http.call(method, path, content)
  const received = await http.exchange(method, path, content, result === 'bytes' ? '*/*' : undefined)
  if (result !== 'bytes') return result === 'text' ? received.text : undefined
  if (received.file === undefined) throw new TypeError('the response is not a file')
  return new Uint8Array(received.file)
}

/** Yields each page of a list, such as `pages(api.listLots, { id })`. A stream is read up to its current end. */
export async function* pages<
  // A list without a required argument also takes `undefined`.
  Given extends { readonly query?: { readonly after?: unknown } } | undefined,
  Page extends { readonly next?: unknown; readonly isEnd?: boolean },
>(list: (input: Given) => Promise<Page>, input: NoInfer<NonNullable<Given>>): AsyncGenerator<Page> {
  let page = await list(input)
  yield page
  while (page.next !== undefined && page.isEnd !== true) {
    page = await list({ ...input, query: { ...input.query, after: page.next } })
    yield page
  }
}
