/**
 * One budget for the heap that sockets make a server hold: their subscriptions of every kind, and their waiting frames.
 *
 * Whoever keeps something for a socket charges it to `session.memory`, and asks `hasRoom` before accepting more. A record that
 * sockets share stays charged to the client that caused it, until the last of them leaves.
 * Source: docs/internals/spec.md RATE9.
 */
import v8 from 'node:v8'
import { KeyedCounts } from '../../../lib/runtime/keyed-counts.ts'
import { clientOf, type Holder } from './budget.ts'

/** The rest is for the state, caches, requests and garbage. */
const heapShare = 0.4
/** A client may hold this many times what is free, before its sockets are closed for their waiting frames. */
const overdraftFactor = 3

/** Estimates in bytes. Text whose length a client chooses is charged in addition. */
export const memoryCosts = {
  board: 1_024,
  card: 176,
  watch: 320,
  /** A follower of a stream or an order book. */
  follower: 1_536,
  /** A subscriber of a live read or a topic. */
  reader: 640,
  sharedLot: 2_048,
  sharedRead: 1_536,
  /** One of the keys that a live read depends on. */
  key: 128,
} as const

/** One client's part of the budget. */
export interface ClientMemory {
  /** Whether the client would hold less than is free. So one client gets at most half, and a second half of the rest. */
  hasRoom(bytes?: number): boolean
  isOverdrawn(): boolean
  /** Whether over half of the budget is free, so that something may be kept just in case. */
  isPlentiful(): boolean
  charge(bytes: number): void
  release(bytes: number): void
}

export const unlimitedMemory: ClientMemory = {
  hasRoom: () => true,
  isOverdrawn: () => false,
  isPlentiful: () => true,
  charge: () => undefined,
  release: () => undefined,
}

export class SocketMemory {
  readonly held = new KeyedCounts()
  readonly onRefused: () => void
  readonly #bytesMax = heapShare * v8.getHeapStatistics().heap_size_limit

  constructor(onRefused: () => void) {
    this.onRefused = onRefused
  }

  get freeBytes(): number {
    return this.#bytesMax - this.held.total
  }

  openShare(holder: Holder): ClientMemory {
    return holder.isExempt ? unlimitedMemory : new MemoryShare(this, clientOf(holder))
  }
}

class MemoryShare implements ClientMemory {
  readonly #budget: SocketMemory
  readonly #client: string

  constructor(budget: SocketMemory, client: string) {
    this.#budget = budget
    this.#client = client
  }

  hasRoom(bytes = 0): boolean {
    const { freeBytes, held, onRefused } = this.#budget
    const hasRoom = held.get(this.#client) + bytes < freeBytes
    if (!hasRoom) onRefused()
    return hasRoom
  }

  isOverdrawn(): boolean {
    return this.#budget.held.get(this.#client) > overdraftFactor * this.#budget.freeBytes
  }

  isPlentiful(): boolean {
    return this.#budget.held.total < this.#budget.freeBytes
  }

  charge(bytes: number): void {
    this.#budget.held.add(this.#client, bytes)
  }

  release(bytes: number): void {
    this.#budget.held.add(this.#client, -bytes)
  }
}
