/**
 * write_shared_record: replaces the record in which members share their settings and secrets.
 *
 * Input: the version that the writer read, and the new record. Replies: done · state_changed (the version differs).
 * Events: none. The record is encrypted with a key that the log never holds, so the state machine only stores it.
 *
 * Source: docs/internals/spec.md HOUSE10.
 */

import { count, message, optional, type Plain, record, text } from '../../../../lib/wire/codec.ts'
import { Stored } from '../../core/changes.ts'
import { declareCommand } from '../../core/command.ts'
import { keys, type TouchedKeys } from '../../core/keys.ts'
import { readOfGroup } from '../../core/read.ts'
import { refuse } from '../../core/refuse.ts'

export const sharedRecordKind = 23
/** Characters of the encrypted record that members share. A change that would exceed it is refused. */
export const sharedRecordLengthMax = 360_000

const sealed = text(sharedRecordLengthMax)

/** key: shared */
const row = record('shared record', { version: count, sealed })

export class SharedRecordRow extends Stored {
  /** The number of writes so far. The row exists from the first on. */
  version = 0
  sealed = ''

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.sharedRecord)
  }

  rowKind(): number {
    return sharedRecordKind
  }

  rowKey(): string {
    return 'shared'
  }

  rowValue(): readonly Plain[] {
    return row.encode(this) as readonly Plain[]
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    Object.assign(this, row.decode(value))
  }
}

export const writeSharedRecordCommand = declareCommand('write_shared_record', 22, {
  expected: count,
  sealed,
}).as({
  mayRepeat: true,
  run({ state: { changes, sharedRecord } }, command) {
    const isRepeat = sharedRecord.version === command.expected + 1 && sharedRecord.sealed === command.sealed
    if (isRepeat) return { ok: true, type: 'done' }
    if (sharedRecord.version !== command.expected) return refuse('state_changed')

    sharedRecord.version += 1
    sharedRecord.sealed = command.sealed
    changes.touch(sharedRecord)
    return { ok: true, type: 'done' }
  },
})

/** Members poll this, so it leaves the record out unless it is newer than the version that the reader knows. */
export const readSharedRecord = readOfGroup({
  code: 17,
  args: record('shared record', { known: count }),
  answer: message('shared record', { version: count, sealed: optional(sealed) }),
  scope: () => 'first',
  dependsOn: () => [keys.sharedRecord],
  run({ state: { sharedRecord } }, { known }) {
    const { sealed, version } = sharedRecord
    return version > known ? { version, sealed } : { version }
  },
})
