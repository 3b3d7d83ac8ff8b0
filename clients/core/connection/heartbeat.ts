/**
 * Probes the server of an open connection. The responses show whether it is alive, and what time it has.
 * A board's ticks show that it is alive too, so a session that gets them probes only when they stop, and to set its clock.
 *
 * Source: docs/reference/websocket.md; spec CLIENT1 to CLIENT20, CLIENT46 to CLIENT49.
 */

import { closingTickMs } from '../../../protocol/limits.ts'
import type { ServerFrameOf } from '../../../protocol/socket/server-frames.ts'
import type { Clock } from '../ports.ts'
import type { Channel } from './channel.ts'
import { TimeSync } from './time-sync.ts'

const syncBurst = 4
/** A sample is off by at most half of its round trip, which at this length no countdown shows. */
const goodRoundTripMs = 200
const syncEveryMsMin = 1_000
const syncEveryMsMax = 15_000
/** How often the clock is set while ticks arrive. */
const syncBesideTicksMs = 60_000
/** How often the server is checked. The next five limits count these intervals. */
export const checkMs = 500
/** Near a close, a server that has sent nothing for this long is probed. */
const quietChecksMax = 3
/** The same, while ticks are due every `closingTickMs`. The missed tick counts as one check without a response. */
const tickChecksMax = 5
/** The same, while the session waits in a crowd to resume its lots. None looks current, and probes would only lengthen the wait. */
const resumingChecksMax = 8
/** A server that has not answered a probe for this long is silent. */
const unansweredChecksMax = 4
/** The same, while a bid is pending and another server is known. */
const unansweredChecksWithBidMax = 2
/** After a network change, the server is silent if a probe gets no response within this time. */
const promptMs = 2_000
/** If the wall clock gains this much on the monotonic clock between two checks, the device may have slept. */
const sleepMsMin = 1_000

export interface HeartbeatOptions extends Pick<Channel, 'later' | 'nextFrameId' | 'send'> {
  readonly clock: Clock
  /** Whether a bid or an order is pending. */
  readonly isWaiting: () => boolean
  readonly isUrgent: () => boolean
  readonly isResuming: () => boolean
  readonly knowsOtherServers: () => boolean
  /** A probe is unanswered, or the device has slept. With `shouldLeave`, it is time to look for another server. */
  readonly onSilent: (shouldLeave: boolean) => void
  readonly onLost: () => void
  /** Called every `checkMs`. */
  readonly onCheck: () => void
}

export class Heartbeat {
  readonly #options: HeartbeatOptions
  readonly #time = new TimeSync()
  /** Incremented whenever a socket is abandoned, so that the checks for it stop. */
  #generation = 0
  #receivedMs = 0
  #receivedCount = 0
  /** When each unanswered probe was sent. On a slow network, several are in flight. */
  readonly #probes = new Map<ServerFrameOf<'time'>['replyTo'], number>()
  #probedMs = Number.NEGATIVE_INFINITY
  /** The wall clock minus the monotonic clock, at the last check. */
  #wallLeadMs = 0
  /** Whether the device may have slept since the server's time was last measured. */
  hasSlept = false
  #samplesLeft = 0
  #keepsTime = false
  /** The period over which the server has asked its clients to spread their reconnects. */
  spreadMs: number | undefined
  /** The time within which this socket's last tick promised the next. */
  tickMs = Number.POSITIVE_INFINITY

  constructor(options: HeartbeatOptions) {
    this.#options = options
  }

  get silentMs(): number {
    return this.#options.clock.monotonicMs() - this.#receivedMs
  }

  serverNowMs(): number {
    const { clock } = this.#options
    return this.#time.serverMs(clock.monotonicMs(), clock.nowMs())
  }

  /** Call when a frame arrives or a connection attempt starts. */
  noteActivity(): void {
    this.#receivedMs = this.#options.clock.monotonicMs()
    this.#receivedCount += 1
  }

  /** Takes a first estimate of a new server's time from its `hello`. */
  estimateTime(serverTime: number): void {
    const nowMs = this.#options.clock.monotonicMs()
    // When a crowd reconnects, its round trips would slow the server down and measure little but the queue.
    this.#keepsTime =
      !this.#detectSleep() && this.spreadMs !== undefined && this.#time.agreesWith(serverTime, nowMs)
    this.#time.restart()
    if (!this.#keepsTime) this.#time.hint(serverTime, nowMs)
  }

  start(heartbeatMs: number): void {
    this.#samplesLeft = syncBurst
    if (!this.#keepsTime) this.#syncTime()
    this.#keepAlive(heartbeatMs)
    this.#watchServer()
  }

  stop(): void {
    this.#generation += 1
    this.tickMs = Number.POSITIVE_INFINITY
    this.#probedMs = Number.NEGATIVE_INFINITY
    this.#probes.clear()
    this.hasSlept = false
  }

  probeNow(): void {
    if (!this.#recoverFromSleep()) this.#probePromptly()
  }

  #probePromptly(): void {
    const { later, onCheck, onSilent } = this.#options
    const count = this.#receivedCount
    this.#syncTime()
    later(promptMs, () => {
      if (this.#receivedCount > count && !this.hasSlept) return
      onSilent(true)
      onCheck()
    })
  }

  /** Whether the wall clock has jumped ahead since the last call. */
  #detectSleep(): boolean {
    const { clock } = this.#options
    const beforeMs = this.#wallLeadMs
    this.#wallLeadMs = clock.nowMs() - clock.monotonicMs()
    return this.#wallLeadMs - beforeMs >= sleepMsMin
  }

  /** A sleep looks the same as a change of the device's date, so only the server can tell the time. Returns false if neither happened. */
  #recoverFromSleep(): boolean {
    if (!this.#detectSleep()) return false
    this.hasSlept = true
    this.#probes.clear()
    this.#time.restart()
    this.#samplesLeft = syncBurst

    this.#probePromptly()
    this.#options.onSilent(false)
    return true
  }

  onTime(frame: ServerFrameOf<'time'>): void {
    this.spreadMs = frame.spreadMs
    // The response may have been waiting throughout a sleep.
    this.#recoverFromSleep()
    const sentMs = this.#probes.get(frame.replyTo)
    if (sentMs === undefined) return

    const receivedMs = this.#options.clock.monotonicMs()
    this.#time.add(sentMs, receivedMs, frame.t1, frame.t2)
    this.#probes.clear()
    this.hasSlept = false

    // A server with a crowd is spared further samples once one is good enough.
    const isEnough = this.spreadMs !== undefined && receivedMs - sentMs <= goodRoundTripMs
    this.#samplesLeft = isEnough ? 0 : this.#samplesLeft - 1
    if (this.#samplesLeft > 0) this.#syncTime()
  }

  #syncTime(): void {
    const { clock, nextFrameId, send } = this.#options
    const id = nextFrameId()
    this.#probedMs = clock.monotonicMs()
    this.#probes.set(id, this.#probedMs)
    send({ type: 'sync_time', id, t0: clock.nowMs() })
  }

  /**
   * Calls `look` every `everyMs` with the number of consecutive intervals in which no frame arrived. Elapsed
   * time alone is not reliable: on a busy machine or in a background tab, timers fire late and before queued
   * frames are read, which would make a healthy server look silent.
   */
  #countSilence(everyMs: number, look: (turns: number) => void): void {
    const { later } = this.#options
    const generation = this.#generation
    let turns = 0
    let count = this.#receivedCount
    const next = (): void => {
      turns = this.#receivedCount === count ? turns + 1 : 0
      count = this.#receivedCount
      look(turns)
      if (generation === this.#generation) later(everyMs, next)
    }
    later(everyMs, next)
  }

  /**
   * Probes the server about three times per heartbeat period. If nothing arrives within half a probe
   * interval, the server is silent. If nothing arrives for a whole heartbeat period, the connection is lost.
   *
   * Probes are most of the frames that a crowd sends. So there, every second one is sent only after a whole interval of silence.
   */
  #keepAlive(heartbeatMs: number): void {
    const { clock, knowsOtherServers, later, onLost, onSilent } = this.#options
    const everyMs = Math.min(syncEveryMsMax, Math.max(syncEveryMsMin, Math.floor(heartbeatMs / 3)))
    const silenceMsMax = Math.max(heartbeatMs, 3 * everyMs)

    const probe = (): void => {
      const sentMs = clock.monotonicMs()
      this.#syncTime()
      later(everyMs / 2, () => {
        // Another server can take over now. With one address, the fault is more likely in the client's own network.
        if (this.#receivedMs < sentMs) onSilent(knowsOtherServers())
      })
    }

    this.#countSilence(everyMs, (turns) => {
      const count = this.#receivedCount
      const sinceProbeMs = clock.monotonicMs() - this.#probedMs
      const mayPostpone =
        this.tickMs < everyMs
          ? sinceProbeMs < syncBesideTicksMs
          : this.spreadMs !== undefined && sinceProbeMs < 1.5 * everyMs

      if (turns > 1 && this.silentMs >= silenceMsMax) onLost()
      else if (!mayPostpone || this.silentMs >= everyMs) probe()
      else later(everyMs - this.silentMs, () => this.#receivedCount === count && probe())
    })
  }

  /**
   * Probes the server while a request is pending or a lot is about to close, so that the spare connection can look for
   * another server long before the heartbeat would time out.
   */
  #watchServer(): void {
    const { isResuming, isUrgent, isWaiting, knowsOtherServers, onCheck, onSilent } = this.#options
    /** Intervals since the first probe after which nothing has arrived, or -1 without such a probe. */
    let unanswered = -1
    this.#countSilence(checkMs, (turns) => {
      this.#recoverFromSleep()
      const expectsTick = this.tickMs <= closingTickMs
      const usualMax = expectsTick ? tickChecksMax : quietChecksMax
      const quietMax = this.spreadMs !== undefined && isResuming() ? resumingChecksMax : usualMax
      if (turns === 0) unanswered = -1
      if (unanswered >= 0) unanswered += 1
      else if (isWaiting() || (turns >= quietMax && isUrgent())) {
        unanswered = expectsTick && !isWaiting() ? 1 : 0
        this.#syncTime()
      }

      const canHurry = isWaiting() && knowsOtherServers()
      if (unanswered >= (canHurry ? unansweredChecksWithBidMax : unansweredChecksMax)) onSilent(true)
      onCheck()
    })
  }
}
