/** A replica process's view of its main process: where its log lines go, who responds to calls, and whether it serves. */

import { systemClock } from '../../lib/runtime/clock.ts'
import type { LogFacts, Logger } from '../../lib/runtime/logger.ts'
import { CallError } from './calls.ts'
import { nameMembersIn } from './member-file.ts'
import type { Failure, FromReplica, Serving, ToReplica } from './replica-messages.ts'

/** Cloning would drop an error's code. */
function flatten(_: string, value: unknown): unknown {
  if (typeof value === 'string') return nameMembersIn(value)
  return value instanceof Error
    ? { ...value, type: value.name, message: value.message, stack: value.stack }
    : value
}

export class ParentLink {
  readonly send: (message: FromReplica) => void
  serving: Serving | undefined
  readonly #awaited = new Map<number, (outcome: Uint8Array | Failure) => void>()
  #lastId = 0
  #heardMs = 0

  constructor(send: (message: FromReplica) => void) {
    this.send = send
  }

  get silentMs(): number {
    return systemClock.monotonicMs() - this.#heardMs
  }

  receive(message: Extract<ToReplica, { type: 'alive' | 'response' }>): void {
    this.#heardMs = systemClock.monotonicMs()
    if (message.type === 'alive') {
      this.serving = message.serving
      return
    }
    this.#awaited.get(message.id)?.(message.outcome)
    this.#awaited.delete(message.id)
  }

  /** Rejects with CallError. */
  async call(handler: string, body: Uint8Array, from: string): Promise<Uint8Array> {
    const id = ++this.#lastId
    const outcome = await new Promise<Uint8Array | Failure>((resolve) => {
      this.#awaited.set(id, resolve)
      this.send({ type: 'call', id, handler, body, from })
    })
    if (outcome instanceof Uint8Array) return outcome
    throw new CallError(outcome.code, outcome.message)
  }

  createLogger(inherited: LogFacts): Logger {
    const writeAt = (level: 'debug' | 'info' | 'warn' | 'error') => (event: string, own?: LogFacts) => {
      const facts = JSON.parse(JSON.stringify({ ...inherited, ...own }, flatten))
      this.send({ type: 'log', level, event, facts })
    }
    return {
      debug: writeAt('debug'),
      info: writeAt('info'),
      warn: writeAt('warn'),
      error: writeAt('error'),
      child: (facts) => this.createLogger({ ...inherited, ...facts }),
    }
  }
}
