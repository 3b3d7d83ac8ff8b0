/**
 * The wall clocks of the nodes, compared over the network.
 *
 * Once a second each node sends every other one its clocks, and the reading that it received last; from the round trip
 * follows how far apart two clocks are, give or take half of it. What a majority agrees on counts as the time.
 * Invariant: offsets are kept against the own monotonic clock, so that a jump of the own wall clock changes no other
 * node's; a reading that is old or came slowly does not count. What follows from it is the replica's and the node's.
 * Source: docs/reference/spec.md TIME3; K. Marzullo, "Maintaining the time in a distributed system" (1984); RFC 5905, §8.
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

/** What a node says of house time in a group. */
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
  /** The monotonic reading that came last from the other node, if any did … */
  echoMs: optional(count),
  /** … and how long ago. */
  heldMs: count,
  readings: list(houseReading, groupIdMax + 1),
})

/** What a majority of wall clocks agrees on. */
export interface AgreedTime {
  /** Epoch ms, now. */
  readonly wallMs: number
  /** How many clocks agree. */
  readonly clockCount: number
}

/** What a replica asks of the clocks. */
export interface WallClocks {
  /** The time on which a majority of these nodes' wall clocks agrees; `undefined` where there is none. */
  agreed(voters: readonly number[]): AgreedTime | undefined
  /**
   * A time (epoch ms) that has come, if no more clocks are wrong at a moment than a minority of these nodes has: at
   * least one clock that was right showed as much. `undefined` where too few clocks are known.
   */
  passed(voters: readonly number[]): number | undefined
  /** How far a node's wall clock is from that (ms, positive: ahead); `undefined` where that is not known. */
  offsetOf(nodeId: number, voters: readonly number[]): number | undefined
}

export interface PeerClocksOptions {
  readonly nodeId: number
  readonly timing: Timing
  /** To a node, if it is connected; a frame may be lost. */
  readonly send: (nodeId: number, body: Uint8Array) => void
  /** The nodes to compare with, this one or not. */
  readonly peers: () => Iterable<number>
  /** Of the groups in which this node knows it. */
  readonly readings: () => readonly HouseReading[]
  /** A node says that house time in a group is this now, give or take `errorMs`. */
  readonly heard: (nodeId: number, reading: HouseReading, errorMs: number) => void
  /** Called after each round. */
  readonly compared: () => void
}

interface Sample {
  /** The wall clock of the node less the own monotonic clock. */
  readonly offsetMs: number
  /** The least that the own wall clock was ahead of the own monotonic clock around that moment. */
  readonly ownMs: number
  readonly atMs: number
}

interface Received {
  readonly theirMonotonicMs: number
  readonly atMs: number
}

/** Between two rounds. */
export const roundMs = 1_000
/** Wall clocks no further apart than this agree; one that is further from those that agree is off. */
export const clockBoundMs = 2_000
/** Half a round trip beyond which a reading says too little. */
const errorMsMax = 250
/** How long a reading counts: monotonic clocks part by some milliseconds in that time. */
const sampleMsMax = 60_000
/** Times travel in whole milliseconds; a frame that answers an earlier process of this node is off by more. */
const roundingMsMax = 2

export class PeerClocks implements WallClocks {
  readonly nodeId: number
  readonly #options: PeerClocksOptions
  readonly #samples = new Map<number, Sample>()
  readonly #received = new Map<number, Received>()
  /** The own wall clock less the own monotonic clock at the last two rounds. */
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

  /** A node is connected from now on: it need not wait for the next round. */
  greet(nodeId: number): void {
    if (!this.#isClosed) this.#send(nodeId)
  }

  /** A frame of a node. Throws TransportError `malformed`. */
  received(nodeId: number, body: Uint8Array): void {
    if (this.#isClosed) return
    const { timing } = this.#options
    const frame = unpacked(clockFrame, body)
    const nowMs = timing.clock.monotonicMs()
    const isFirst = !this.#received.has(nodeId)
    this.#received.set(nodeId, { theirMonotonicMs: frame.monotonicMs, atMs: nowMs })
    // What answers nothing of this process took an unknown time.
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
    // Each reading with the own clock as it was then: a clock that was wrong may be right by now, and the own wrong.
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

  /** Whether enough clocks are known for a majority, and none agrees. */
  isSplit(voters: readonly number[]): boolean {
    return this.#offsets(voters).length >= majorityOf(voters) && this.agreed(voters) === undefined
  }

  #offsets(voters: readonly number[]): number[] {
    return voters
      .map((nodeId) => this.#offset(nodeId))
      .filter((offset) => offset !== undefined)
      .sort((a, b) => a - b)
  }

  /** A node's wall clock less the own monotonic clock. */
  #offset(nodeId: number): number | undefined {
    return nodeId === this.#options.nodeId ? this.#ownOffset() : this.#sample(nodeId)?.offsetMs
  }

  #ownOffset(): number {
    const { clock } = this.#options.timing
    return clock.nowMs() - clock.monotonicMs()
  }

  /** The last reading of another node's clock, while it counts. */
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

/** The clock of this machine alone, for a replica whose node compares none. */
export function ownWallClock({ clock }: Timing): WallClocks {
  return {
    agreed: () => ({ wallMs: clock.nowMs(), clockCount: 1 }),
    passed: () => clock.nowMs(),
    offsetOf: () => 0,
  }
}

const majorityOf = (voters: readonly number[]): number => Math.floor(voters.length / 2) + 1

/** Of sorted offsets the longest run that is no wider than the bound; of two equally long, the narrower. */
function largestAgreement(offsets: readonly number[]): readonly number[] {
  let most: readonly number[] = []
  const widthOf = (run: readonly number[]): number => (run.at(-1) ?? 0) - (run[0] ?? 0)
  for (let from = 0; from < offsets.length; from++) {
    const run = offsets.slice(from).filter((offset) => offset - (offsets[from] as number) <= clockBoundMs)
    if (run.length > most.length || (run.length === most.length && widthOf(run) < widthOf(most))) most = run
  }
  return most
}
