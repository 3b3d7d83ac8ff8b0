/**
 * Writes the reports of every period that has ended.
 *
 * The folder remembers the first period and the time zone, so a schedule that was down catches up, and its
 * periods never overlap. A report that fails or waits for a source is retried later, and does not hold up the
 * others.
 */
import { join } from 'node:path'
import { z } from 'zod'
import type { Clock } from '../../lib/runtime/clock.ts'
import { instantMs } from '../../protocol/values/fields.ts'
import { lastPeriod, type NamedPeriod, periodsSince, type Unit } from './calendar.ts'
import { parsed, readText, writeAtomically } from './files.ts'
import { fileNameOf, type Plan } from './run.ts'

export const scheduleTickMs = 60_000
const retryMsMax = 3_600_000

interface ScheduleOptions {
  readonly unit: Unit
  /** Default: as the folder remembers, or the last period. */
  readonly sinceMs?: number | undefined
  /** Default: UTC. The caller must pass the zone that the folder remembers (`readStoredZone`), if there is one. */
  readonly timeZone?: string | undefined
  readonly folder: string
  readonly clock: Clock
  readonly signal: AbortSignal
  readonly plansOf: (period: NamedPeriod) => readonly Plan[]
  /** Resolves with whether the report is complete, with all its sources. */
  readonly run: (plan: Plan) => Promise<boolean>
}

/** A schedule in UTC is stored as a bare number, as earlier releases stored every schedule. */
const storedSchema = z.union([
  instantMs.transform((sinceMs) => ({ sinceMs, timeZone: 'UTC' })),
  z.object({ sinceMs: instantMs, timeZone: z.string() }),
])

const findPath = (folder: string, unit: Unit): string => join(folder, `schedule-${unit}.json`)

/** The time zone of the schedule in a folder, or `undefined` if none has run there. */
export const readStoredZone = (folder: string, unit: Unit): string | undefined =>
  parsed(storedSchema, readText(findPath(folder, unit)))?.timeZone

export class Schedule {
  readonly #options: ScheduleOptions
  readonly #sinceMs: number
  readonly #done = new Set<string>()
  readonly #retries = new Map<string, { readonly waitMs: number; readonly atMs: number }>()

  constructor(options: ScheduleOptions) {
    const { clock, folder, sinceMs, timeZone = 'UTC', unit } = options
    const path = findPath(folder, unit)
    this.#options = options
    this.#sinceMs =
      sinceMs ??
      parsed(storedSchema, readText(path))?.sinceMs ??
      lastPeriod(unit, clock.nowMs(), timeZone).period.fromMs
    writeAtomically(
      path,
      JSON.stringify(timeZone === 'UTC' ? this.#sinceMs : { sinceMs: this.#sinceMs, timeZone }),
    )
  }

  /** Runs what is due. Resolves with the number of reports that are still incomplete. */
  async tick(): Promise<number> {
    const { clock, plansOf, run, signal, timeZone, unit } = this.#options
    const plans = [...periodsSince(unit, this.#sinceMs, clock.nowMs(), timeZone)].flatMap(plansOf)
    for (const plan of plans) {
      const name = fileNameOf(plan)
      const retry = this.#retries.get(name) ?? { waitMs: scheduleTickMs / 2, atMs: 0 }
      if (signal.aborted || this.#done.has(name) || clock.nowMs() < retry.atMs) continue
      const waitMs = Math.min(2 * retry.waitMs, retryMsMax)
      if (await run(plan)) this.#done.add(name)
      else this.#retries.set(name, { waitMs, atMs: clock.nowMs() + waitMs })
    }
    return plans.filter((plan) => !this.#done.has(fileNameOf(plan))).length
  }
}
