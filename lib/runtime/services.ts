/**
 * Starts a process's services in order and stops them in reverse order, with a deadline for each step.
 *
 * Each start returns its service, so that later ones can use it without shared variables. If a start fails,
 * the running services are stopped before the error is rethrown. A service that does not stop in time is
 * reported and abandoned, so shutdown always finishes.
 *
 * Source: docs/internals/spec.md SERVICE1 to SERVICE5.
 */
import type { Clock } from './clock.ts'
import type { Logger } from './logger.ts'

export interface Service<Value> {
  readonly name: string
  readonly startDeadlineMs: number
  readonly stopDeadlineMs: number
  start(): Promise<Value>
  stop(value: Value): Promise<unknown>
}

/** Starts one service and resolves with it. Rejects with the service's own error, or with `DeadlineError`. */
export type StartService = <Value>(service: Service<Value>) => Promise<Value>

export class DeadlineError extends Error {
  readonly code = 'deadline'
  readonly retryable = false
  constructor(what: string, deadlineMs: number) {
    super(`${what} took longer than ${deadlineMs} ms`)
    this.name = 'DeadlineError'
  }
}

export interface RunningServices<Started> {
  readonly started: Started
  /** Stops all services in reverse order, once. Resolves with the errors of those that failed to stop. */
  stop(): Promise<readonly Error[]>
}

interface Context {
  readonly clock: Clock
  readonly logger: Logger
}

interface Stop {
  readonly name: string
  readonly deadlineMs: number
  readonly run: () => Promise<unknown>
}

/**
 * Runs `boot`, which starts the services one after another, and remembers how to stop them. If `boot`
 * rejects, the services it started are stopped and the same error is rethrown.
 */
export async function startServices<Started>(
  context: Context,
  boot: (start: StartService) => Promise<Started>,
): Promise<RunningServices<Started>> {
  const stops: Stop[] = []
  try {
    const started = await boot(async (service) => {
      const value = await startOne(service, context)
      const run = () => service.stop(value)
      stops.push({ name: service.name, deadlineMs: service.stopDeadlineMs, run })
      return value
    })
    let stopping: Promise<readonly Error[]> | undefined
    return {
      started,
      stop() {
        stopping ??= stopAll(stops, context)
        return stopping
      },
    }
  } catch (error) {
    await stopAll(stops, context)
    throw error
  }
}

async function startOne<Value>(service: Service<Value>, { clock, logger }: Context): Promise<Value> {
  const { name, startDeadlineMs: deadlineMs } = service
  const sinceMs = clock.monotonicMs()
  const starting = service.start()
  const value = await withDeadline({ work: starting, deadlineMs, what: `starting ${name}`, clock }).catch(
    (error: unknown) => {
      // Stop a service that finishes starting after its deadline, because nobody will use it.
      if (error instanceof DeadlineError)
        void starting.then((late) => service.stop(late)).catch(() => undefined)
      throw error
    },
  )
  logger.info('service_started', { service: name, tookMs: Math.round(clock.monotonicMs() - sinceMs) })
  return value
}

async function stopAll(stops: Stop[], { clock, logger }: Context): Promise<readonly Error[]> {
  const faults: Error[] = []
  for (const { name, deadlineMs, run } of stops.splice(0).reverse()) {
    try {
      await withDeadline({ work: run(), deadlineMs, what: `stopping ${name}`, clock })
    } catch (error) {
      const fault = error instanceof Error ? error : new Error(String(error), { cause: error })
      faults.push(fault)
      logger.error('service_stop_failed', { service: name, error: fault })
    }
  }
  return faults
}

/** Settles like `work`, or rejects with `DeadlineError` at the deadline. The work is not cancelled. */
export async function withDeadline<Value>(step: {
  readonly work: Promise<Value>
  readonly deadlineMs: number
  /** Names the work in the error. */
  readonly what: string
  readonly clock: Clock
}): Promise<Value> {
  const { work, deadlineMs, what, clock } = step
  return await new Promise<Value>((resolve, reject) => {
    const cancel = clock.setTimer(deadlineMs, () => reject(new DeadlineError(what, deadlineMs)))
    work.then(resolve, reject).finally(cancel)
  })
}
