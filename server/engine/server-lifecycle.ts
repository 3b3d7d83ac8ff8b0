/**
 * Starts, drains and closes the parts that server.ts has assembled, in the order that they need.
 *
 *   open ─► serving ─► draining: clients are sent away ─► ending: bids in flight finish ─► closed
 *
 * The port is open only while every part is running, and a failed start cancels its feed subscriptions.
 */

import type { CancelTimer } from '../../lib/runtime/clock.ts'
import type { Arrivals } from './arrivals.ts'
import type { Revocations } from './auth/revocations.ts'
import type { OpenedTokens } from './auth/tokens.ts'
import { warmUp } from './auth/warm-up.ts'
import type { CutOffWatch } from './cut-off.ts'
import type { Delivery } from './delivery.ts'
import type { Job } from './feature.ts'
import type { GroupDuties } from './jobs/group-duties.ts'
import type { Tally } from './limits/tally.ts'
import { type Listener, listen, type Receivers } from './listener.ts'
import type { LiveUpdates } from './live-updates.ts'
import type { EngineOptions } from './server-options.ts'
import type { Edge } from './transport/socket.ts'
import { sectionSockets } from './ws/sections.ts'

/** Time for the last bytes to be sent before connections are dropped. */
const closeGraceMs = 5000
/** The shortest pause between two checks of the sockets; usually it is a quarter of a heartbeat. */
const tendMsMin = 25

interface LifecycleParts extends Receivers {
  readonly tokens: OpenedTokens
  readonly revocations: Revocations
  readonly arrivals: Arrivals
  readonly delivery: Delivery
  readonly live: LiveUpdates
  readonly cutOff: CutOffWatch
  readonly groups: readonly GroupDuties[]
  readonly jobs: readonly Job[]
  /** Counts the bids and orders in flight. */
  readonly bids: Tally
  /** Aborted when the server gives up its auctions. */
  readonly released: AbortController
  /** Subscribes to a group's feed, and returns the function that ends the subscription. */
  readonly follow: (group: GroupDuties) => () => void
  readonly hasClients: () => boolean
}

export class ServerLifecycle {
  readonly #options: EngineOptions
  readonly #parts: LifecycleParts
  #listener: Listener | undefined
  #endFeeds: readonly (() => void)[] = []
  #endTokenKeys: () => void = () => undefined
  #cancelTending: CancelTimer = () => undefined
  #isDraining = false
  #hadClientsAtDrain = false
  #isEnding = false
  #draining: Promise<void> | undefined
  #closing: Promise<void> | undefined

  constructor(options: EngineOptions, parts: LifecycleParts) {
    this.#options = options
    this.#parts = parts
  }

  /** Undefined until the port is open. */
  get listener(): Listener | undefined {
    return this.#listener
  }

  get url(): string {
    return (this.#listener as Listener).url
  }

  get carrier(): Edge['carrier'] {
    return (this.#listener as Listener).edge.carrier
  }

  get isDraining(): boolean {
    return this.#isDraining
  }

  /** The last server's clients are still waiting for it after the drain has sent them away. */
  get hadClientsAtDrain(): boolean {
    return this.#hadClientsAtDrain
  }

  /** Whether new bids are refused. */
  get isEnding(): boolean {
    return this.#isEnding
  }

  get isClosing(): boolean {
    return this.#closing !== undefined
  }

  isReady(): boolean {
    const { cluster, drill } = this.#options
    if (this.#parts.cutOff.isCutOff || this.#options.isSecondSite?.()) return false
    return !this.#isDraining && drill?.reason !== 'replaced' && cluster.status().ready
  }

  /**
   * Subscribes to the feeds, opens the port, and starts the background jobs. A failed start leaves nothing
   * running.
   */
  async open(): Promise<void> {
    const { config, logger } = this.#options
    const { arrivals, cutOff, delivery, follow, gateway, groups, jobs, revocations, tokens } = this.#parts

    this.#endFeeds = groups.map(follow)
    try {
      await Promise.all([revocations.look(), arrivals.look()])
      await warmUp(tokens.tokens)
      this.#listener = await listen(this.#options, this.#parts)
    } catch (error) {
      for (const end of this.#endFeeds) end()
      throw error
    }

    for (const group of groups) group.start()
    this.#tend()
    revocations.start()
    delivery.watchers.start()
    cutOff.start()
    for (const job of jobs) job.start?.()
    this.#endTokenKeys = tokens.follow(() => gateway.tend())
    logger.info('server_listening', {
      url: this.url,
      serverId: config.serverId,
      carrier: this.carrier,
    })
  }

  drain(): Promise<void> {
    return this.#drainOnce(this.#options.config.drainGraceMs)
  }

  close(): Promise<void> {
    this.#closing ??= this.#close()
    return this.#closing
  }

  #tend(): void {
    const { clock, config } = this.#options
    const { delivery, gateway } = this.#parts
    if (gateway.sessionCount <= sectionSockets) gateway.tend()
    else delivery.sweeps.add(gateway.tendInSteps())
    gateway.announceStatus()
    delivery.books.tend()
    this.#cancelTending = clock.setTimer(Math.max(tendMsMin, config.heartbeatMs / 4), () => this.#tend())
  }

  #drainOnce(graceMs: number): Promise<void> {
    this.#draining ??= this.#drain(graceMs)
    return this.#draining
  }

  async #drain(graceMs: number): Promise<void> {
    const { bids, gateway, hasClients, http } = this.#parts
    this.#isDraining = true
    this.#hadClientsAtDrain = hasClients()
    http.isDraining = true
    this.#options.logger.info('server_draining', { graceMs, sockets: gateway.sessionCount })
    gateway.announceDrain(graceMs)
    const released = this.#release()
    await gateway.untilEmpty(graceMs)

    this.#listener?.edge.stopListening()
    this.#isEnding = true
    await Promise.all([bids.untilZero(closeGraceMs), http.untilIdle(closeGraceMs)])

    gateway.closeAll(1012)
    await gateway.untilEmpty(closeGraceMs)
    await released
  }

  async #close(): Promise<void> {
    const { cutOff, delivery, jobs, live, revocations } = this.#parts
    const { url } = this
    await this.#drainOnce(0)

    for (const end of this.#endFeeds) end()
    this.#cancelTending()
    live.stop()
    delivery.watchers.stop()
    delivery.boards.stop()
    cutOff.stop()
    this.#endTokenKeys()
    revocations.close()
    await Promise.all(jobs.map((job) => job.stop?.()))

    this.#listener?.close()
    this.#options.logger.info('server_closed', { url })
  }

  /** The last server gives up its lots too, because none may close while their bidders are being sent away. */
  async #release(): Promise<void> {
    const { groups, released } = this.#parts
    released.abort()
    await Promise.all(groups.map((group) => group.release()))
  }
}
