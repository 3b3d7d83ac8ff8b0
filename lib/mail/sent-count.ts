/** Counts the messages of the last 24 hours, as providers do for a daily quota. A file keeps the count across restarts. */
import { readFileSync } from 'node:fs'
import { rename, writeFile } from 'node:fs/promises'
import { z } from 'zod'
import type { Clock } from '../runtime/clock.ts'
import type { Logger } from '../runtime/logger.ts'

const dayMs = 86_400_000
/** Messages are counted as sent at the end of their period, so the count never falls before the provider's does. */
const periodMs = 300_000
/** Pairs of a period's end, in epoch ms, and its number of messages. */
export const periodsSchema = z.array(z.tuple([z.int(), z.int().positive()]))
type Periods = z.infer<typeof periodsSchema>

/** The counts of other processes that send through the same account. */
export interface SharedCount {
  listOthers(): Periods
  noteOwn(periods: Periods): void
}

/** `interests` counts the notices of matching auctions, which are also in `sent`. */
export type SharedCounts = Readonly<Record<'sent' | 'interests', SharedCount>>

/** A period far in the future was counted while the clock was wrong. */
export const keepRecent = (periods: Periods, nowMs: number): Periods =>
  periods.filter(([endMs]) => Math.abs(nowMs - endMs) < dayMs)

interface CountParts {
  readonly clock: Clock
  readonly logger: Logger
}

export class SentCount {
  readonly #path: string
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #shared: SharedCount | undefined
  #periods = new Map<number, number>()
  #saved: Promise<void> = Promise.resolve()
  #isSaveDue = false

  constructor(path: string, { clock, logger }: CountParts, sharedCount: SharedCount | undefined) {
    this.#path = path
    this.#clock = clock
    this.#logger = logger
    this.#shared = sharedCount
    try {
      this.#periods = new Map(periodsSchema.parse(JSON.parse(readFileSync(path, 'utf8'))))
      sharedCount?.noteOwn([...this.#periods])
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT')
        logger.warn('mail_count_not_read', { path, error })
    }
  }

  get total(): number {
    const all = [...this.#periods, ...(this.#shared?.listOthers() ?? [])]
    return keepRecent(all, this.#clock.nowMs()).reduce((total, [, count]) => total + count, 0)
  }

  add(): void {
    const nowMs = this.#clock.nowMs()
    const endMs = Math.ceil(nowMs / periodMs) * periodMs
    this.#periods = new Map(keepRecent([...this.#periods], nowMs))
    this.#periods.set(endMs, (this.#periods.get(endMs) ?? 0) + 1)
    this.#shared?.noteOwn([...this.#periods])

    if (this.#isSaveDue) return
    this.#isSaveDue = true
    this.#saved = this.#saved.then(() => this.#save())
  }

  /** Resolves when the file has the latest count. Never rejects. */
  flush(): Promise<void> {
    return this.#saved
  }

  async #save(): Promise<void> {
    const path = this.#path
    this.#isSaveDue = false
    try {
      await writeFile(`${path}.new`, JSON.stringify([...this.#periods]), { mode: 0o600 })
      await rename(`${path}.new`, path)
    } catch (error) {
      this.#logger.warn('mail_count_not_saved', { path, error })
    }
  }
}
