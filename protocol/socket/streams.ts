/**
 * Stream names and cursors.
 *
 *   auction/ID   an auction's public events          account      the reader's own private events
 *   sales        what was sold (operators)           account/ID   a subject's (operators and the subject)
 *   house        audit events (operators)            sale/ID      a sale's events, lot by lot
 *                                                    book/ID      a book's orders and trades
 *
 * A cursor is opaque to clients. It holds one timeline and position for each Raft group of the stream.
 * Source: docs/reference/protocol.md, "Streams".
 */
import { z } from 'zod'
import { isId } from '../ids.ts'

export type StreamKind = 'auction' | 'account' | 'sale' | 'sales' | 'house' | 'book'

export interface StreamName {
  readonly kind: StreamKind
  /** The id of an auction, a subject, a sale or a book. */
  readonly id?: string
}

/**
 * Parses a stream name. Returns `undefined` if the kind is unknown, or if an id is missing or not allowed.
 */
export function readStreamName(text: string): StreamName | undefined {
  const slash = text.indexOf('/')
  const kind = slash < 0 ? text : text.slice(0, slash)
  const id = slash < 0 ? undefined : text.slice(slash + 1)
  if (id === undefined)
    return kind === 'account' || kind === 'sales' || kind === 'house' ? { kind } : undefined
  const hasId = kind === 'auction' || kind === 'account' || kind === 'sale' || kind === 'book'
  return hasId && isId(id) ? { kind, id } : undefined
}

const streamNameError = 'must be account, auction/ID, account/ID, sale/ID, book/ID, sales or house'

/** A name that `readStreamName` reads. */
export const streamName = z
  .string({ error: streamNameError })
  .refine((text) => readStreamName(text) !== undefined, { error: streamNameError })

/** A reader's position in one group: the last event that it has seen, or 0 for none. */
export interface Place {
  readonly timeline: number
  readonly position: number
}

/** Long enough for the cursor of a cluster with 200 groups. */
export const cursorLengthMax = 4096

/** The cursor before the first event of every stream. */
export const firstCursor = '0'

const cursorError = `must be a cursor returned by the server, or "${firstCursor}" for the beginning`

export const cursor = z
  .string({ error: cursorError })
  .refine((text) => text === firstCursor || readCursor(text) !== undefined, { error: cursorError })

/** Formats a cursor as `TIMELINE-POSITION` for each group, joined by dots. */
export function writeCursor(places: readonly Place[]): string {
  return places.map(({ timeline, position }) => `${timeline}-${position}`).join('.')
}

/** Parses a cursor. Returns `undefined` if it is malformed, and for `firstCursor`. */
export function readCursor(text: string): readonly Place[] | undefined {
  if (text.length > cursorLengthMax || !/^\d{1,16}-\d{1,16}(\.\d{1,16}-\d{1,16})*$/.test(text))
    return undefined
  const places = text.split('.').map((part): Place => {
    const [timeline = 0, position = 0] = part.split('-').map(Number)
    return { timeline, position }
  })
  const isSafe = ({ position, timeline }: Place) =>
    Number.isSafeInteger(position) && Number.isSafeInteger(timeline)
  return places.every(isSafe) ? places : undefined
}
