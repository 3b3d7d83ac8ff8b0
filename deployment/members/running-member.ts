/** Implements `Member` in the main process, over the replica process and the link. */
import type { Readable } from 'node:stream'
import type { z } from 'zod'
import { sleep } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { Metrics } from '../../lib/runtime/metrics.ts'
import { scaleTimeout, type Timing } from '../../lib/wire/timing.ts'
import type { RemoteCluster } from '../../state-cluster/index.ts'
import { CallClient, CallError, readBody } from './calls.ts'
import type { CallHandler, CallOptions, KnownMember, Member, SharedPart } from './member.ts'
import { type MemberFile, nameMember } from './member-file.ts'
import type { MemberNetwork } from './network.ts'
import type { ReplicaChild } from './replica-child.ts'
import type { SharedRecord } from './shared-record.ts'

const callTimeoutMs = 10_000
const actingPollMs = 100
const jobPauseMs = 1_000

export interface MemberParts {
  readonly child: ReplicaChild
  readonly network: MemberNetwork
  readonly cluster: RemoteCluster
  readonly record: SharedRecord
  readonly timing: Timing
  readonly logger: Logger
  /** Identifies this run of the process. */
  readonly instance: string
}

export class RunningMember implements Member {
  readonly name: string
  readonly nodeId: number
  readonly cluster: RemoteCluster
  readonly parts: MemberParts
  readonly #client = new CallClient()

  constructor(parts: MemberParts) {
    this.parts = parts
    this.nodeId = parts.child.file.nodeId
    this.name = nameMember(this.nodeId)
    this.cluster = parts.cluster
  }

  get file(): MemberFile {
    return this.parts.child.file
  }

  close(): void {
    this.#client.destroy()
  }

  list(): readonly KnownMember[] {
    return this.parts.child.members
  }

  onChange(listener: () => void): () => void {
    const { listeners } = this.parts.child
    listeners.add(listener)
    return () => void listeners.delete(listener)
  }

  async call(to: string, handler: string, body: Uint8Array, options: CallOptions = {}): Promise<Buffer> {
    const timeout = AbortSignal.timeout(options.timeoutMs ?? scaleTimeout(this.parts.timing, callTimeoutMs))
    return await readBody(await this.#open(to, handler, body, [timeout, options.signal]))
  }

  handle(handler: string, respond: CallHandler): void {
    this.parts.child.handlers.set(handler, respond)
  }

  /** The timeout ends with the start of the response, because a stream may be long. */
  async callReplica(
    to: string,
    handler: string,
    body: Uint8Array,
    options: CallOptions = {},
  ): Promise<Readable> {
    const { timing } = this.parts
    const timeout = new AbortController()
    const timeoutMs = options.timeoutMs ?? scaleTimeout(timing, callTimeoutMs)
    const cancel = timing.clock.setTimer(timeoutMs, () => timeout.abort())
    return await this.#open(to, handler, body, [timeout.signal, options.signal]).finally(cancel)
  }

  share<Value>(name: string, schema: z.ZodType<Value>): SharedPart<Value> {
    return this.parts.record.part(name, schema)
  }

  isActing(): boolean {
    return this.parts.child.isActing
  }

  runWhileActing(name: string, job: (signal: AbortSignal) => Promise<void>): () => Promise<void> {
    const { logger, timing } = this.parts
    const stopping = new AbortController()
    const waitWhile = async (holds: () => boolean): Promise<void> => {
      while (holds() && !stopping.signal.aborted) await sleep(timing.clock, actingPollMs, stopping.signal)
    }

    const runOnce = async (): Promise<void> => {
      const turn = new AbortController()
      void waitWhile(() => this.isActing() && !turn.signal.aborted).then(() => turn.abort())
      try {
        await job(turn.signal)
      } catch (error) {
        if (!turn.signal.aborted) logger.error('member_job_failed', { job: name, error })
      }
      turn.abort()
    }

    const ended = (async () => {
      for (;;) {
        await waitWhile(() => !this.isActing())
        if (stopping.signal.aborted) return
        await runOnce()
        await sleep(timing.clock, jobPauseMs, stopping.signal)
      }
    })()
    return () => {
      stopping.abort()
      return ended
    }
  }

  /** Returns the same registry, whose text also has the metrics of the replica process. */
  addReplicaMetrics(metrics: Metrics): Metrics {
    const text = async (): Promise<string> => {
      const own = await metrics.text()
      const replica = await this.call(this.name, 'metrics', new Uint8Array()).catch(() => '')
      return `${own}\n${replica}`
    }
    return { ...metrics, text }
  }

  async #open(
    to: string,
    handler: string,
    body: Uint8Array,
    signals: readonly (AbortSignal | undefined)[],
  ): Promise<Readable> {
    const member = this.file.members.find(({ nodeId }) => nameMember(nodeId) === to)
    if (member === undefined) throw new CallError('unreachable', `${to} is no member`)

    const route = this.parts.network.route({ nodeId: member.nodeId })
    const ending = AbortSignal.any(signals.filter((signal) => signal !== undefined))
    return await this.#client.call(route, handler, body, ending)
  }
}
