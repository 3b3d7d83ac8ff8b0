/**
 * Intents: work that spans several sales or groups. The first group records it, and servers carry it out (server/office/intents.ts).
 *
 *   step 0 ──► step 1 ──► … ──► done ──► forgotten
 *
 * The state machine does not read an intent's state. It only makes sure that each step has one successor.
 * Source: docs/internals/spec.md INTENT1.
 */
import { added, count, flag, id, type Plain, record, text, type ValueOf } from '../../../../lib/wire/codec.ts'
import { type Changes, Stored } from '../../core/changes.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'

export const intentKind = 18
export const openIntentsMax = 1_000
/** Finished intents are kept so that a retried request gets its original outcome. */
const finishedIntentsMax = 1_000

export const intentShape = {
  id: id(),
  kind: id(),
  /** The number of steps that are done. */
  step: count,
  /** JSON text. */
  state: text(256 * 1024),
  isDone: flag,
}
/** key: `order`. It rises with every save, so a deleted key never returns. */
export const intentRecord = record('intent', {
  ...intentShape,
  order: count,
  /** Absent if it began before `agreed_incidents`. */
  startedAtMs: added(count),
})
export type Intent = ValueOf<typeof intentRecord>

class IntentRow extends Stored {
  readonly intent: Intent

  constructor(intent: Intent) {
    super()
    this.intent = intent
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.intents)
  }

  rowKind(): number {
    return intentKind
  }

  rowKey(): string {
    return String(this.intent.order)
  }

  rowValue(): readonly Plain[] {
    return intentRecord.encode(this.intent)
  }
}

export class IntentRows {
  /** Both maps are in order of saving. */
  readonly open = new Map<string, IntentRow>()
  readonly finished = new Map<string, IntentRow>()
  private lastOrder = 0
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  get(intentId: string): Intent | undefined {
    return (this.open.get(intentId) ?? this.finished.get(intentId))?.intent
  }

  save(intent: Omit<Intent, 'order'>): void {
    this.drop(this.open, intent.id)
    this.changes.touch(this.add({ ...intent, order: this.lastOrder + 1 }))
    const [oldest = ''] = this.finished.keys()
    if (this.finished.size > finishedIntentsMax) this.drop(this.finished, oldest)
  }

  load(intents: readonly Intent[]): void {
    for (const intent of intents.toSorted((one, other) => one.order - other.order))
      this.changes.load(this.add(intent))
  }

  private add(intent: Intent): IntentRow {
    const row = new IntentRow(intent)
    this[intent.isDone ? 'finished' : 'open'].set(intent.id, row)
    this.lastOrder = intent.order
    return row
  }

  private drop(rows: Map<string, IntentRow>, intentId: string): void {
    const row = rows.get(intentId)
    if (row !== undefined) this.changes.drop(row)
    rows.delete(intentId)
  }
}
