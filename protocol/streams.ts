/**
 * Names of streams, and cursors in them.
 *
 *   auction/ID      public events of an auction        account      of the reader itself: what is private to it
 *   sales           what was sold (operators)          account/ID   of a subject (operators, and itself)
 *   house           who did what (operators)            sale/ID      what happens in a sale, lot by lot
 *                                                       book/ID      what rests and is traded in a book
 *
 * A cursor names a place in a stream; clients keep it and never look into it. Invariant: a cursor that was read has one
 * place for each group, and says of which timeline each is. Source: docs/reference/protocol.md, "Streams".
 */
import { z } from 'zod'
import { isId } from './ids.ts'

export type StreamKind = 'auction' | 'account' | 'sale' | 'sales' | 'house' | 'book'

export interface StreamName {
  readonly kind: StreamKind
  /** An auction, a subject, a sale or a book. */
  readonly id?: string
}

/** Reads a name; `undefined` where there is no such kind, or an id too many or too few. */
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

/** The last event of a group that a reader has seen; 0: none. */
export interface Place {
  readonly timeline: number
  readonly position: number
}

/** Room for the cursor of a house with two hundred groups. */
export const cursorLengthMax = 4096

/** The cursor before the first event of every stream. */
export const firstCursor = '0'

const cursorError = `must be a cursor returned by the server, or "${firstCursor}" for the beginning`

export const cursor = z
  .string({ error: cursorError })
  .refine((text) => text === firstCursor || readCursor(text) !== undefined, { error: cursorError })

/** `TIMELINE-POSITION` of each group. */
export function writeCursor(places: readonly Place[]): string {
  return places.map(({ timeline, position }) => `${timeline}-${position}`).join('.')
}

/** `undefined`: it is none of a house, or the first one. */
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
