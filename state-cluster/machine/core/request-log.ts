/**
 * Stores remembered requests for request-memory.ts, in order of their running number, 64 to a row.
 *
 * Every block except the newest is kept as one JSON string. Half a million small objects would take three
 * times the memory, and the garbage collector would have to scan them all.
 *
 * Invariant: a row's value does not depend on the block's in-memory form. Numbers rise by one, a block
 * without live requests has no row, and a mostly empty block shrinks its string by the next checkpoint.
 * Source: docs/internals/spec.md REQUEST1, REQUEST4, HASH1.
 */
import type { Plain } from '../../../lib/wire/codec.ts'
import { fail } from './assert.ts'
import { type Changes, Stored } from './changes.ts'

/*
 * requests, refusals
 *           key: block number in 14 digits   value: 64 or fewer [number, subject, request id, digest a, digest b,
 *                                                   atMs, reply], `null` where there is none
 */

/** A request in its stored form. */
export type RequestTuple = readonly Plain[]

const requestsPerBlock = 64
/** A block's string is rebuilt when no more than this fraction of its requests is live. */
const keptPart = 1 / 4

const numberOf = (tuple: RequestTuple): number => tuple[0] as number
const stampAt = 5
export const atMsOf = (tuple: RequestTuple): number => tuple[stampAt] as number

/** Requests that were accepted, or refused: two logs with rows and numbers of their own. */
export type RequestKind = 'requests' | 'refusals'

export const requestRowKinds = { requests: 1, refusals: 2 } as const

class RequestBlock extends Stored {
  readonly kind: RequestKind
  readonly at: number
  /** No request in the block has an earlier timestamp. */
  fromMs: number
  live = 0
  /** A 64-bit bitmap of the live slots. */
  private low = 0
  private high = 0
  /** The parsed requests. Absent while the block is kept only as a string. */
  private tuples: (RequestTuple | null)[] | undefined = []
  /** The JSON of the tuples that were live when it was written. Absent while the block is being filled. */
  private text: string | undefined = undefined
  private liveInText = 0
  /** If set, the parsed tuples are freed as soon as the row is saved. */
  private isReleased = false

  constructor(kind: RequestKind, at: number, fromMs: number) {
    super()
    this.kind = kind
    this.at = at
    this.fromMs = fromMs
  }

  reportKeys(): void {
    // No live read shows this row.
  }

  rowKind(): number {
    return requestRowKinds[this.kind]
  }

  rowKey(): string {
    return String(this.at).padStart(14, '0')
  }

  rowValue(): readonly Plain[] {
    const value = (this.tuples ?? this.parsed()).slice()
    while (value.length > 0 && value[value.length - 1] === null) value.pop()
    // The next checkpoint writes this row again, so parsing the text here costs nothing extra.
    if (this.text !== undefined && this.live <= this.liveInText * keptPart) this.write(value)
    return value
  }

  override rowTaken(): void {
    if (this.isReleased) this.close()
  }

  has(place: number): boolean {
    return (((place < 32 ? this.low : this.high) >>> (place & 31)) & 1) === 1
  }

  /** Tuples by place; they stay in memory until `release`. */
  open(): readonly (RequestTuple | null)[] {
    this.tuples ??= this.parsed()
    this.isReleased = false
    return this.tuples
  }

  put(tuple: RequestTuple): void {
    const place = numberOf(tuple) % requestsPerBlock
    this.tuples ??= this.parsed()
    this.text = undefined
    this.isReleased = false
    while (this.tuples.length < place) this.tuples.push(null)
    this.tuples[place] = tuple
    this.mark(place)
    this.live++
  }

  /** Changes the timestamp of every request. */
  restamp(stampOf: (atMs: number) => number): void {
    this.tuples = this.open().map((tuple) =>
      tuple === null ? null : tuple.map((field, at) => (at === stampAt ? stampOf(field as number) : field)),
    )
    this.text = undefined
    this.fromMs = stampOf(this.fromMs)
  }

  remove(place: number): void {
    this.mark(place)
    this.live--
    if (this.tuples !== undefined) this.tuples[place] = null
  }

  /** Frees the parsed tuples. If the row is unsaved, this waits until it is saved, to avoid parsing again. */
  release(): void {
    if (this.isUnsaved) this.isReleased = true
    else this.close()
  }

  private close(): void {
    if (this.text === undefined) this.write(this.rowValue())
    this.tuples = undefined
    this.isReleased = false
  }

  private write(value: readonly Plain[]): void {
    this.text = JSON.stringify(value)
    this.liveInText = this.live
  }

  private parsed(): (RequestTuple | null)[] {
    const tuples = JSON.parse(this.text as string) as (RequestTuple | null)[]
    for (let place = 0; place < tuples.length; place++) if (!this.has(place)) tuples[place] = null
    return tuples
  }

  private mark(place: number): void {
    if (place < 32) this.low ^= 1 << place
    else this.high ^= 1 << (place - 32)
  }
}

export class RequestLog {
  private readonly blocks = new Map<number, RequestBlock>()
  private readonly changes: Changes
  private readonly kind: RequestKind
  /** The block of the highest number. While it is empty it has no row, but it may fill again. */
  private newest: RequestBlock | undefined = undefined
  /** The one block beside the newest whose tuples are in memory. */
  private opened: RequestBlock | undefined = undefined
  /** No live request has a smaller number. */
  private lowest = Number.POSITIVE_INFINITY
  private highest = -1
  private count = 0

  constructor(changes: Changes, kind: RequestKind) {
    this.changes = changes
    this.kind = kind
  }

  get size(): number {
    return this.count
  }

  /** Adds a request with a number above all earlier ones. Amortised O(1). */
  append(tuple: RequestTuple): void {
    if (numberOf(tuple) <= this.highest) fail('numbers of requests rise', { number: numberOf(tuple) })
    this.changes.touch(this.put(tuple))
  }

  remove(number: number): void {
    const block = this.blockOf(number)
    if (block === undefined || !block.has(number % requestsPerBlock))
      fail('a removed request is in its block', { number })
    block.remove(number % requestsPerBlock)
    this.count--
    if (block.live === 0) {
      this.blocks.delete(block.at)
      this.changes.drop(block)
    } else this.changes.touch(block)
  }

  /** The live request with this number. O(a block) when another block was read last. */
  get(number: number): RequestTuple {
    const block = this.blockOf(number)
    const tuple = block && this.open(block)[number % requestsPerBlock]
    return tuple ?? fail('a request that is known is in its block', { number })
  }

  /** The live request with the smallest number. Amortised O(1): every number is passed once. */
  first(): RequestTuple | undefined {
    return this.firstBlock() && this.get(this.lowest)
  }

  /** A lower limit for the timestamps of live requests, found without parsing any JSON. */
  get fromMs(): number {
    return this.firstBlock()?.fromMs ?? Number.POSITIVE_INFINITY
  }

  /** Changes the timestamp of every request. `stampOf` must preserve their order. O(requests). */
  restamp(stampOf: (atMs: number) => number): void {
    for (const block of this.blocks.values()) {
      block.restamp(stampOf)
      this.changes.touch(block)
      if (block !== this.newest) block.release()
    }
    this.opened = undefined
  }

  /** Loads the requests of one saved row. Rows may come in any order. */
  load(tuples: readonly RequestTuple[]): void {
    let block: RequestBlock | undefined
    for (const tuple of tuples) block = this.put(tuple)
    if (block === undefined) return
    this.changes.load(block)
    block.release()
  }

  /** Live requests in order of their number. */
  *all(): Generator<RequestTuple> {
    for (const block of this.sorted()) for (const tuple of this.open(block)) if (tuple !== null) yield tuple
  }

  /** Blocks in order. */
  sorted(): RequestBlock[] {
    return [...this.blocks.values()].sort((x, y) => x.at - y.at)
  }

  /** Finds the block of the first live request, and sets `lowest` to that request's number. */
  private firstBlock(): RequestBlock | undefined {
    if (this.count === 0) return undefined
    for (let number = this.lowest; number <= this.highest;) {
      const block = this.blockOf(number)
      if (block?.has(number % requestsPerBlock) === true) {
        this.lowest = number
        return block
      }
      number += block === undefined ? requestsPerBlock - (number % requestsPerBlock) : 1
    }
    return fail('a log that is not empty has a first request', { count: this.count })
  }

  private blockOf(number: number): RequestBlock | undefined {
    return this.blocks.get(Math.floor(number / requestsPerBlock))
  }

  private open(block: RequestBlock): readonly (RequestTuple | null)[] {
    if (block !== this.newest && block !== this.opened) {
      if (this.opened !== this.newest) this.opened?.release()
      this.opened = block
    }
    return block.open()
  }

  private put(tuple: RequestTuple): RequestBlock {
    const number = numberOf(tuple)
    const at = Math.floor(number / requestsPerBlock)
    let block = this.blocks.get(at)
    if (block === undefined) {
      block = this.newest?.at === at ? this.newest : new RequestBlock(this.kind, at, atMsOf(tuple))
      this.blocks.set(at, block)
    }
    if (this.newest === undefined || at > this.newest.at) {
      if (this.newest !== undefined) {
        this.newest.release()
        this.changes.finish(this.newest)
      }
      this.newest = block
    }
    block.put(tuple)
    this.count++
    if (number > this.highest) this.highest = number
    if (number < this.lowest) this.lowest = number
    return block
  }
}
