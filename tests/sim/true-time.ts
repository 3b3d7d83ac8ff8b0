/**
 * Checks that no entry's timestamp is far from true time.
 *
 * All deadlines are judged by timestamps, so this also limits how early or late an auction can open, close or
 * refuse a bid. An entry is checked when it is first written to a disk, just after its leader timestamps it.
 * The check uses only true time, the hosts' clocks and disk writes, never what a replica reports.
 *
 * Source: docs/internals/sim.md, "What is checked"; docs/internals/spec.md TIME7.
 */
import type { GroupId } from '../../protocol/ids.ts'
import { decodeEntry as decodeMachineEntry } from '../../state-cluster/machine/index.ts'
import { machineDataOf } from '../../state-cluster/replica/members.ts'
import { decodeEntry, entryKey } from '../../state-cluster/storage/layout.ts'
import { unpack } from '../../state-cluster/storage/pack.ts'
import { type Store, withCommit } from '../../state-cluster/storage/store.ts'
import type { Checks } from './checks.ts'
import type { Counts } from './counts.ts'

/**
 * Tolerance on top of the healthy clocks' error: how far apart two clocks may be and still agree, plus a
 * second.
 */
const slackMs = 3_000
/** A gap this long between entries may mean that all nodes were down. */
const outageMs = 1_000
/** How long a majority of healthy clocks must be connected before time lost in outages has to be made up. */
const madeUpMs = 5_000
/** Length of the key prefix that holds the group and the kind of row. */
const prefixBytes = 3

export interface TrueTimeOptions {
  readonly groupId: GroupId
  readonly checks: Checks
  readonly counts: Counts
  /** Epoch ms. */
  readonly nowMs: () => number
  /** The largest error of a clock that did not jump; ms. */
  readonly errorMs: () => number
  /** Whether a majority of the voters is running, connected to each other, and has correct clocks. */
  readonly canCompare: () => boolean
}

export class TrueTime {
  readonly #options: TrueTimeOptions
  /** The latest term that was seen at each index. */
  readonly #terms = new Map<number, number>()
  #mostMs = 0
  #lastMs = 0
  /**
   * How far timestamps may lag, because of outages whose length no majority of healthy clocks has measured
   * yet.
   */
  #lostMs = 0
  #comparesSinceMs: number | undefined
  /** What the keys of this group's entries begin with. */
  readonly #prefix: Uint8Array

  constructor(options: TrueTimeOptions) {
    this.#options = options
    this.#prefix = entryKey(options.groupId, 0).subarray(0, prefixBytes)
  }

  /** Wraps a node's store to check each entry that no node has written before. */
  watched(store: Store): Store {
    return withCommit(store, (writes) => {
      for (const { key, value } of writes)
        if (value !== undefined && this.#prefix.every((byte, at) => key[at] === byte)) this.#look(key, value)
      return store.commit(writes)
    })
  }

  /** Notes whether the nodes can currently compare clocks. Call it frequently. */
  look(): void {
    const { canCompare, nowMs } = this.#options
    if (!canCompare()) this.#comparesSinceMs = undefined
    else {
      this.#comparesSinceMs ??= nowMs()
      if (nowMs() - this.#comparesSinceMs > madeUpMs) this.#lostMs = 0
    }
  }

  #look(key: Uint8Array, value: Uint8Array): void {
    const entry = decodeEntry(key, value)
    const { type, index, term, data } = entry
    if ((this.#terms.get(index) ?? 0) >= term) return
    this.#terms.set(index, term)
    if (type !== 'EntryNormal' || machineDataOf(entry).length === 0) return
    const { checks, counts, nowMs, errorMs } = this.#options
    this.look()
    const sinceLastMs = nowMs() - this.#lastMs
    if (this.#lastMs > 0 && sinceLastMs > outageMs) this.#lostMs += sinceLastMs
    this.#lastMs = nowMs()
    const offMs = decodeMachineEntry(unpack(data)).atMs - nowMs()
    if (Math.abs(offMs) > this.#mostMs) {
      counts.add('stamps.offMsMax', Math.ceil(Math.abs(offMs)) - Math.ceil(this.#mostMs))
      this.#mostMs = Math.abs(offMs)
    }
    const boundMs = errorMs() + slackMs
    checks.hold(
      offMs <= boundMs && -offMs <= boundMs + this.#lostMs,
      'stamps keep to true time',
      () =>
        `entry ${index} of term ${term} is stamped ${Math.round(offMs)} ms from true time, and the clocks that are right by ${Math.round(boundMs - slackMs)}`,
    )
  }
}
