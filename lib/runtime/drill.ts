/**
 * Drill mode, in which a deployment has no effect on the outside world. Work that sends, charges or ships waits for its end.
 * A copy is in drill mode from its start. A deployment that a copy has replaced enters it later, and also changes nothing.
 *
 * Source: docs/internals/spec.md BACKUP9 to BACKUP11.
 */

/** In a cluster whose nodes give several reasons, the first one counts. */
export const drillReasons = [
  'setting',
  'replaced',
  'requested',
  'source_running',
  'source_unknown',
  'checking',
] as const
export type DrillReason = (typeof drillReasons)[number]

export class Drill {
  /** Whether the process has just woken, and does not know yet if it was replaced meanwhile. The backup sets this. */
  isInDoubt: () => boolean = () => false
  #reason: DrillReason | undefined
  readonly #save: () => Promise<void>
  readonly #waiting: (() => void)[] = []
  readonly #onBegin: (() => void)[] = []

  /** `reason`: `undefined` outside drill mode. `save` records the end, so that it outlasts a restart. */
  constructor(reason: DrillReason | undefined, save: () => Promise<void> = async () => undefined) {
    this.#reason = reason
    this.#save = save
  }

  get reason(): DrillReason | undefined {
    return this.#reason
  }

  get isOn(): boolean {
    return this.#reason !== undefined
  }

  /** An operator's decision. Does nothing if a setting holds the process in drill mode. */
  async end(): Promise<void> {
    if (!this.isOn || this.#reason === 'setting') return
    await this.#save()
    this.follow(undefined)
  }

  /** Takes over a state that is already recorded. */
  follow(reason: DrillReason | undefined): void {
    const wasOn = this.isOn
    if (this.#reason !== 'setting') this.#reason = reason
    if (wasOn === this.isOn) return
    for (const work of this.isOn ? this.#onBegin : this.#waiting.splice(0)) work()
  }

  /** Runs `work` now, or when drill mode ends. */
  whenOff(work: () => void): void {
    if (this.isOn) this.#waiting.push(work)
    else work()
  }

  /** Runs `work` whenever drill mode begins in the running process. */
  onBegin(work: () => void): void {
    this.#onBegin.push(work)
  }
}

export const noDrill = new Drill(undefined)
