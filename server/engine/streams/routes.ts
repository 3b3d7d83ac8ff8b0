import type { StreamBody } from '../../../protocol/http/http-answers.ts'
import type { HttpQueryOf } from '../../../protocol/http/http-queries.ts'
import type { SaleId } from '../../../protocol/ids.ts'
import { firstCursor, readCursor, readStreamName, writeCursor } from '../../../protocol/socket/streams.ts'
import { keys } from '../../../state-cluster/engine.ts'
import { missingAnswer } from '../access/missing-auction.ts'
import { findSale } from '../access/sale-access.ts'
import { narrowKey } from '../dependencies.ts'
import { streamEventBody } from '../frames/frames.ts'
import { jsonAnswer, problemAnswer } from '../http/answers.ts'
import { invalid } from '../http/call-parts.ts'
import type { Call, Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import {
  cursorUnknown,
  missingStream,
  placesBeforeLast,
  placesOf,
  readFirstPage,
  readPage,
  streamOf,
} from './stream-pages.ts'

export const streamHandlers = { readStream, readStreamOf: readStream } satisfies Partial<Handlers>

/** Returns a page of a stream. A client tails the stream by passing `next` as its cursor. */
async function readStream(call: Call<HttpQueryOf<'stream'>>): Promise<HttpAnswer> {
  const { cluster } = call
  const { id, kind } = call.params
  const name = readStreamName(id === undefined ? `${kind}` : `${kind}/${id}`)
  if (name === undefined) return problemAnswer('not_found', { detail: 'there is no such stream' })
  const { after: cursor = firstCursor, from, last, limit, saleId, to, type } = call.query
  const stream = { hasSteadyCursor: name.kind === 'account', ...streamOf(cluster, name, call.identity) }
  if (cursor !== firstCursor && readCursor(cursor) === undefined)
    return invalid('after must be the `next` or `cursor` of a page')
  if (last !== undefined && stream.kind !== 'account') return invalid('last applies only to an account')

  const sale = saleId === undefined ? undefined : await findSale(call, saleId as SaleId)
  if (saleId !== undefined && sale === undefined) return problemAnswer('sale_not_found')

  // A sale has no event from before its creation, so a regular's earlier history is not read.
  const startMs = from ?? sale?.madeMs
  const isFirst = startMs !== undefined && cursor === firstCursor && last === undefined
  const wanted = { saleId, type, fromMs: from, toMs: to }
  const after =
    last !== undefined && cursor === firstCursor
      ? await placesBeforeLast(cluster, stream, last)
      : placesOf(stream, cursor)
  const page = isFirst
    ? await readFirstPage(cluster, stream, startMs, limit, wanted)
    : after && (await readPage(cluster, stream, after, limit, wanted))

  // Only an empty page needs another read to check that the stream exists.
  const isEmpty = page === undefined || page.events.length === 0
  const missing = isEmpty ? await missingStream(cluster, stream) : undefined
  if (missing !== undefined) return missingAnswer(missing)
  if (page === undefined) return problemAnswer('cursor_unknown', { detail: cursorUnknown })

  // Other events move only `next`, and an earlier cursor leads to the same wins.
  if (type === 'won' && last === undefined) narrowKey(call, keys.bidsOf(stream.key), keys.winsOf(stream.key))

  const answer: StreamBody = {
    events: page.events.map(({ event, places }) => ({
      cursor: writeCursor(places),
      event: streamEventBody(event),
    })),
    next: writeCursor(page.places),
    isEnd: page.isEnd,
    ...(page.removedUntilMs === 0 ? {} : { removedUntil: page.removedUntilMs }),
  }
  return jsonAnswer(200, answer)
}
