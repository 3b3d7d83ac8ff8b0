/**
 * Compares the nodes' wall clocks over the network, to find the time on which a majority agrees.
 *
 * Once per second each node sends its clocks to every peer and echoes the last reading it received. As in
 * NTP, the round trip gives the offset between two clocks, accurate to half of the round trip. Offsets are
 * stored relative to the local monotonic clock, so a jump of the local wall clock does not affect them. Old
 * readings and those with a slow round trip are ignored.
 *
 * Source: docs/internals/spec.md TIME3; K. Marzullo, "Maintaining the time in a distributed system" (1984);
 * RFC 5905, §8.
 */

import type { CancelTimer } from '../../lib/runtime/clock.ts'
import {
  type Codec,
  count,
  flag,
  integer,
  list,
  message,
  optional,
  type ValueOf,
} from '../../lib/wire/codec.ts'
import type { Timing } from '../../lib/wire/timing.ts'
import { packed, unpacked } from '../../lib/wire/tuples.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { groupIdMax } from './raft-codec.ts'

/** A node's view of cluster time in one group. */
const houseReading = message('house time', {
  groupId: integer(0, groupIdMax) as Codec<GroupId>,
  isCounted: flag,
  shifts: count,
  houseMs: count,
})
export type HouseReading = ValueOf<typeof houseReading>

const clockFrame = message('clocks', {
  wallMs: integer(Number.MIN_SAFE_INTEGER),
  monotonicMs: count,
  /** The last monotonic reading received from the other node, if any. */
  echoMs: optional(count),
  /** How long ago that reading was received. */
  heldMs: count,
  readings: list(houseReading, groupIdMax + 1),
})

/** The time on which a majority of the wall clocks agrees. */
export interface AgreedTime {
  /** Epoch ms, now. */
  readonly wallMs: number
  /** How many clocks agree. */
  readonly clockCount: number
}

/** The clock queries that a replica needs. */
export interface WallClocks {
  /** The time on which a majority of these nodes' wall clocks agrees; `undefined` where there is none. */
  agreed(voters: readonly number[]): AgreedTime | undefined
  /**
   * A time (epoch ms) that has certainly passed, provided that at most a minority of these nodes' clocks is
   * wrong at any moment. `undefined` if too few clocks are known.
   */
  passed(voters: readonly number[]): number | undefined
  /** A node's wall clock minus the agreed time, in ms. `undefined` if either is unknown. */
  offsetOf(nodeId: number, voters: readonly number[]): number | undefined
}

export interface PeerClocksOptions {
  readonly nodeId: number
  readonly timing: Timing
  /** Sends a frame to a node if it is connected. The frame may be lost. */
  readonly send: (nodeId: number, body: Uint8Array) => void
  /** The nodes to compare with. The list may include this node. */
  readonly peers: () => Iterable<number>
  /** This node's cluster time for each group in which it is known. */
  readonly readings: () => readonly HouseReading[]
  /** Called with a peer's current cluster time in a group, accurate to `errorMs`. */
  readonly heard: (nodeId: number, reading: HouseReading, errorMs: number) => void
  /** Called after each round. */
  readonly compared: () => void
}

interface Sample {
  /** The peer's wall clock minus the local monotonic clock. */
  readonly offsetMs: number
  /** The smallest recent value of the local wall clock minus the local monotonic clock. */
  readonly ownMs: number
  readonly atMs: number
}

interface Received {
  readonly theirMonotonicMs: number
  readonly atMs: number
}

/** The interval between two rounds. */
export const roundMs = 1_000
/** Wall clocks within this distance agree. A clock further from the agreed time counts as wrong. */
export const clockBoundMs = 2_000
/** Readings with a larger error (half the round trip) are ignored. */
const errorMsMax = 250
/** How long a reading stays valid. Monotonic clocks drift apart by a few milliseconds in that time. */
const sampleMsMax = 60_000
/** The tolerance for rounding to whole milliseconds. An echo meant for an earlier process is off by more. */
const roundingMsMax = 2

export class PeerClocks implements WallClocks {
  readonly nodeId: number
  readonly #options: PeerClocksOptions
  readonly #samples = new Map<number, Sample>()
  readonly #received = new Map<number, Received>()
  /** The local wall clock minus the local monotonic clock at the last two rounds. */
  #ownOffsets: readonly number[] = []
  #cancelRound: CancelTimer | undefined
  #isClosed = false

  constructor(options: PeerClocksOptions) {
    this.nodeId = options.nodeId
    this.#options = options
  }

  start(): void {
    if (this.#isClosed) return
    this.#cancelRound = this.#options.timing.clock.setTimer(roundMs, () => {
      this.#round()
      this.start()
    })
  }

  close(): void {
    this.#isClosed = true
    this.#cancelRound?.()
  }

  /** Sends the clocks to a newly connected node without waiting for the next round. */
  greet(nodeId: number): void {
    if (!this.#isClosed) this.#send(nodeId)
  }

  /** Handles a peer's clock frame. Throws TransportError `malformed`. */
  received(nodeId: number, body: Uint8Array): void {
    if (this.#isClosed) return
    const { timing } = this.#options
    const frame = unpacked(clockFrame, body)
    const nowMs = timing.clock.monotonicMs()
    const isFirst = !this.#received.has(nodeId)
    this.#received.set(nodeId, { theirMonotonicMs: frame.monotonicMs, atMs: nowMs })
    // The round trip is unknown unless the frame echoes a reading from this process.
    const roundTripMs = frame.echoMs === undefined ? -roundingMsMax : nowMs - frame.echoMs - frame.heldMs
    const isAnswer = roundTripMs > -roundingMsMax
    const errorMs = Math.max(0, roundTripMs / 2)
    if (isAnswer && errorMs <= errorMsMax) {
      const ownMs = Math.min(this.#ownOffset(), ...this.#ownOffsets)
      this.#samples.set(nodeId, { offsetMs: frame.wallMs + errorMs - nowMs, ownMs, atMs: nowMs })
      for (const reading of frame.readings) {
        this.#options.heard(nodeId, { ...reading, houseMs: reading.houseMs + errorMs }, errorMs)
      }
    }
    if (isFirst || frame.echoMs === undefined) this.#send(nodeId)
  }

  agreed(voters: readonly number[]): AgreedTime | undefined {
    const most = largestAgreement(this.#offsets(voters))
    if (most.length < majorityOf(voters)) return undefined
    const middle = ((most[(most.length - 1) >> 1] as number) + (most[most.length >> 1] as number)) / 2
    return { wallMs: middle + this.#options.timing.clock.monotonicMs(), clockCount: most.length }
  }

  passed(voters: readonly number[]): number | undefined {
    const wrongMax = voters.length - majorityOf(voters)
    if (wrongMax === 0) return this.#atOffset(this.#offsets(voters).at(-1))
    // Pair each reading with the local clock of that moment, since which clock is wrong can change over time.
    const together = voters
      .map((nodeId) => this.#sample(nodeId))
      .filter((sample) => sample !== undefined)
      .map(({ offsetMs, ownMs }) => Math.min(offsetMs, ownMs))
      .sort((a, b) => b - a)
    return this.#atOffset(together[wrongMax - 1])
  }

  #atOffset(offsetMs: number | undefined): number | undefined {
    return offsetMs === undefined ? undefined : offsetMs + this.#options.timing.clock.monotonicMs()
  }

  offsetOf(nodeId: number, voters: readonly number[]): number | undefined {
    const agreed = this.agreed(voters)
    const offset = this.#offset(nodeId)
    if (agreed === undefined || offset === undefined) return undefined
    return offset + this.#options.timing.clock.monotonicMs() - agreed.wallMs
  }

  /** Whether a majority of the clocks is known but no majority agrees. */
  isSplit(voters: readonly number[]): boolean {
    return this.#offsets(voters).length >= majorityOf(voters) && this.agreed(voters) === undefined
  }

  #offsets(voters: readonly number[]): number[] {
    return voters
      .map((nodeId) => this.#offset(nodeId))
      .filter((offset) => offset !== undefined)
      .sort((a, b) => a - b)
  }

  /** A node's wall clock minus the local monotonic clock. */
  #offset(nodeId: number): number | undefined {
    return nodeId === this.#options.nodeId ? this.#ownOffset() : this.#sample(nodeId)?.offsetMs
  }

  #ownOffset(): number {
    const { clock } = this.#options.timing
    return clock.nowMs() - clock.monotonicMs()
  }

  /** The last reading of a peer's clock, unless it has expired. */
  #sample(nodeId: number): Sample | undefined {
    const sample = this.#samples.get(nodeId)
    const isOld = sample === undefined || this.#options.timing.clock.monotonicMs() - sample.atMs > sampleMsMax
    return isOld ? undefined : sample
  }

  #round(): void {
    this.#ownOffsets = [this.#ownOffset(), ...this.#ownOffsets.slice(0, 1)]
    for (const nodeId of this.#options.peers()) this.#send(nodeId)
    this.#options.compared()
  }

  #send(nodeId: number): void {
    const { nodeId: self, timing, send, readings } = this.#options
    if (nodeId === self) return
    const nowMs = timing.clock.monotonicMs()
    const received = this.#received.get(nodeId)
    const body = packed(clockFrame, {
      wallMs: timing.clock.nowMs(),
      monotonicMs: Math.round(nowMs),
      ...(received !== undefined && { echoMs: received.theirMonotonicMs }),
      heldMs: received === undefined ? 0 : Math.round(nowMs - received.atMs),
      readings: readings().map((reading) => ({ ...reading, houseMs: Math.round(reading.houseMs) })),
    })
    send(nodeId, body)
  }
}

/** Uses only this machine's clock, for a replica without peers to compare with. */
export function ownWallClock({ clock }: Timing): WallClocks {
  return {
    agreed: () => ({ wallMs: clock.nowMs(), clockCount: 1 }),
    passed: () => clock.nowMs(),
    offsetOf: () => 0,
  }
}

const majorityOf = (voters: readonly number[]): number => Math.floor(voters.length / 2) + 1

/**
 * Returns the longest run of sorted offsets that spans at most `clockBoundMs`. The narrower run wins a tie.
 */
function largestAgreement(offsets: readonly number[]): readonly number[] {
  let most: readonly number[] = []
  const widthOf = (run: readonly number[]): number => (run.at(-1) ?? 0) - (run[0] ?? 0)
  for (let from = 0; from < offsets.length; from++) {
    const run = offsets.slice(from).filter((offset) => offset - (offsets[from] as number) <= clockBoundMs)
    if (run.length > most.length || (run.length === most.length && widthOf(run) < widthOf(most))) most = run
  }
  return most
}
