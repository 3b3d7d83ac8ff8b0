/**
 * open_ledger: from this entry on, every event of the group is in its ledger.
 *
 * Input: a random secret seed from the leader. Replies: done. Events: none. The Merkle tree is built outside
 * the state machine.
 * Invariant: a ledger is opened once and never closed. Source: docs/internals/spec.md LEDGER1.
 */
import { count, type Plain, record, text } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'
import { declareCommand } from '../../core/command.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'

export const openingKind = 176

const seed = text(64)
const row = record('ledger', { seed, base: count })

declare module '../../core/domain.ts' {
  interface StateParts {
    readonly ledger: LedgerOpening
  }
}

export class LedgerOpening extends Stored {
  /** The salts of all leaves are derived from this seed. It never leaves the state nodes. */
  seed = ''
  /** The position of the last event that is not in the ledger. */
  base = 0

  get isOpen(): boolean {
    return this.flags !== 0
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.everything)
  }

  rowKind(): number {
    return openingKind
  }

  rowKey(): string {
    return 'ledger'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this)
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}

export const openLedgerCommand = declareCommand('open_ledger', 176, { seed }).as({
  mayRepeat: true,
  run({ state }, command) {
    const { changes, group, ledger } = state
    if (!ledger.isOpen) {
      ledger.seed = command.seed
      ledger.base = group.eventsMade
      changes.touch(ledger)
    }
    return { ok: true, type: 'done' }
  },
})
