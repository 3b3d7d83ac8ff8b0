/** Starts a member's replica process, and is the main process's end of the channel to it. Neither runs without the other. */
import { type ChildProcess, fork } from 'node:child_process'
import { once } from 'node:events'
import { fileURLToPath } from 'node:url'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import type { StartProgress } from '../../state-cluster/index.ts'
import type { CallHandler, KnownMember } from './member.ts'
import type { MemberFile } from './member-file.ts'
import {
  describeFailure,
  type FromReplica,
  type ReplicaSettings,
  type Serving,
  type ToReplica,
  type Traced,
} from './replica-messages.ts'
import { MemberError } from './settings.ts'

const entry = fileURLToPath(
  new URL(import.meta.url.endsWith('.ts') ? './replica-main.ts' : './member-replica.js', import.meta.url),
)
/** V8 would grow each half of its young generation to 16 MiB or more, and an idle replica would keep that memory. */
const smallYoungGeneration = '--max-semi-space-size=4'
/** The monitor's lease counts as held only this long after the last pulse. */
const pulseLifeMs = 1_000

export interface ChildOptions {
  readonly settings: ReplicaSettings
  readonly file: MemberFile
  readonly clock: Clock
  readonly logger: Logger
  readonly onProgress: (progress: StartProgress) => void
  readonly onTraces: (...traced: Traced) => void
  readonly onFatal: (error: Error) => void
}

export class ReplicaChild {
  file: MemberFile
  members: readonly KnownMember[] = []
  readonly handlers = new Map<string, CallHandler>()
  /** Called after `file` or `members` has changed. */
  readonly listeners = new Set<() => void>()

  readonly #options: ChildOptions
  readonly #child: ChildProcess
  readonly #closed: Promise<unknown>
  #readServing: () => Serving | undefined = () => undefined
  #actingUntilMs = 0
  #onStarted: () => void = () => undefined
  #onFailed: (error: Error) => void = () => undefined
  #failure: MemberError | undefined

  /** Rejects with MemberError, once the process is gone. */
  static async start(options: ChildOptions): Promise<ReplicaChild> {
    const child = new ReplicaChild(options)
    await new Promise<void>((resolve, reject) => {
      child.#onStarted = resolve
      child.#onFailed = reject
      child.#send({ type: 'start', settings: options.settings })
    })
    child.#onFailed = options.onFatal
    return child
  }

  private constructor(options: ChildOptions) {
    this.#options = options
    this.file = options.file
    this.#child = fork(entry, {
      execArgv: [...process.execArgv, smallYoungGeneration],
      serialization: 'advanced',
      stdio: ['ignore', 'ignore', 'inherit', 'ipc'],
    })
    this.#child.on('message', (message: FromReplica) => this.#receive(message))
    this.#closed = once(this.#child, 'close').then(
      ([code, signal]) => this.#end(`ended with ${signal ?? code}`),
      (error: Error) => this.#end(`could not start: ${error.message}`),
    )
  }

  get isActing(): boolean {
    return this.#options.clock.nowMs() < this.#actingUntilMs
  }

  /** Says where clients reach the server, or that it takes no requests. It is read again at every pulse. */
  serve(readServing: () => Serving | undefined): void {
    this.#readServing = readServing
    this.#send({ type: 'alive', serving: readServing() })
  }

  /** Lets the replica hand over its leadership and close its data. */
  async stop(): Promise<void> {
    this.#onFailed = () => undefined
    this.#send({ type: 'stop' })
    await this.#closed
    if (this.#child.exitCode !== 0) throw this.#failure
  }

  #end(how: string): void {
    this.#failure ??= new MemberError('replica_ended', `the replica process ${how}`)
    this.#onFailed(this.#failure)
  }

  #send(message: ToReplica): void {
    // A failed send means that the process is gone, which `close` reports.
    this.#child.send(message, () => undefined)
  }

  #receive(message: FromReplica): void {
    const { logger, onProgress, onTraces, settings } = this.#options
    switch (message.type) {
      case 'started':
        this.#onStarted()
        break
      case 'failed':
        this.#failure ??= new MemberError(message.failure.code, message.failure.message)
        break
      case 'members':
        this.file = message.file
        this.members = message.members
        for (const listener of this.listeners) listener()
        break
      case 'pulse':
        this.#actingUntilMs = message.isActing ? message.atMs + pulseLifeMs * settings.timeoutScale : 0
        this.#send({ type: 'alive', serving: this.#readServing() })
        break
      case 'call':
        void this.#respond(message)
        break
      case 'log':
        logger[message.level](message.event, message.facts)
        break
      case 'progress':
        onProgress(message.progress)
        break
      case 'traces':
        onTraces(...message.traced)
    }
  }

  async #respond({ body, from, handler, id }: Extract<FromReplica, { type: 'call' }>): Promise<void> {
    try {
      const respond = this.handlers.get(handler)
      if (respond === undefined)
        throw new MemberError('unsupported', `this member is starting, or does not know ${handler}`)
      const outcome = await respond(Buffer.from(body.buffer, body.byteOffset, body.byteLength), from)
      this.#send({ type: 'response', id, outcome })
    } catch (error) {
      this.#send({ type: 'response', id, outcome: describeFailure(error) })
    }
  }
}
