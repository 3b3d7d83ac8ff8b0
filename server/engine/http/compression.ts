/**
 * Compresses the long lists that browsers load, such as a page of a catalogue.
 *
 * It runs on the event loop, because the thread pool also syncs the log.
 * Invariant: only public lists are compressed, so no secret shares a compression context with text from a request.
 * Source: RFC 9110 §12.5.3; docs/internals/spec.md HTTP33.
 */
import { constants, gzipSync } from 'node:zlib'
import type { OperationId } from '../../../protocol/operations/index.ts'
import type { HttpAnswer, HttpRequest } from '../transport/socket.ts'

const publicLists: ReadonlySet<OperationId> = new Set([
  'listAuctions',
  'listBids',
  'listSales',
  'listLots',
  'searchLots',
  'listLotPrices',
  'showBoard',
])
/** The shortest response that is compressed. Shorter ones fit in a few packets anyway. */
const lengthMin = 4_096

const offers = {
  br: /\bbr\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/i,
  gzip: /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/i,
}

export type ContentCoding = keyof typeof offers

export const acceptsCoding = (request: HttpRequest, coding: ContentCoding): boolean =>
  offers[coding].test(request.header('accept-encoding'))

export function compressed(id: OperationId, request: HttpRequest, answer: HttpAnswer): HttpAnswer {
  const { body, headers } = answer
  if (!publicLists.has(id) || typeof body !== 'string' || body.length < lengthMin) return answer
  const varied = { ...headers, Vary: 'Accept-Encoding' }
  if (!acceptsCoding(request, 'gzip')) return { ...answer, headers: varied }
  return {
    ...answer,
    headers: { ...varied, 'Content-Encoding': 'gzip' },
    body: gzipSync(body, { level: constants.Z_BEST_SPEED }),
  }
}
