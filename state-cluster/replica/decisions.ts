/**
 * Decisions on failed entries. A decision is a log entry for the replicas, which the state machine never sees.
 *
 * It comes after the entry that it is about, so a replica must know the decisions in the part of its log that it has yet to apply.
 *
 * Source: docs/internals/spec.md INCIDENT5.
 */
import { createHash } from 'node:crypto'
import { bytes, count, message, optional, text, type ValueOf } from '../../lib/wire/codec.ts'
import type { Entry } from '../raft/index.ts'
import type { DiskLog } from '../storage/disk-log.ts'
import { pack, unpack } from '../storage/pack.ts'

/** MessagePack never uses this byte, so no entry of the state machine starts with it. */
const decisionTag = 0xc1
const scanBytes = 2 ** 20

const decisionCodec = message('decision', {
  index: count,
  /** The digest of the failed entry's data. */
  digest: text(64),
  /** The data that takes its place. Absent: the entry stays as it is. */
  replacement: optional(bytes(Number.MAX_SAFE_INTEGER)),
})
export type Decision = ValueOf<typeof decisionCodec>

/** Names one version of an entry. */
export type EntryVersion = Pick<Decision, 'index' | 'digest'>

export interface LoggedDecision extends Decision {
  /** The index of the decision itself. */
  readonly loggedAt: number
}

export const digestData = (data: Uint8Array): string =>
  createHash('sha256').update(data).digest('hex').slice(0, 32)

export const isDecision = ({ data, type }: Entry): boolean =>
  data[0] === decisionTag && type === 'EntryNormal'

export const encodeDecision = (decision: Decision): Uint8Array =>
  Buffer.concat([Uint8Array.of(decisionTag), pack(decisionCodec.encode(decision))])

export const decodeDecision = ({ data }: Entry): Decision => decisionCodec.decode(unpack(data.subarray(1)))

/** The decisions in a replica's log, committed or not, that it has not applied yet. */
export class PendingDecisions {
  #all: readonly LoggedDecision[] = []

  constructor(log: Pick<DiskLog, 'entries' | 'lastIndex'>, appliedIndex: number) {
    for (let next = appliedIndex + 1; next <= log.lastIndex();) {
      const entries = log.entries(next, log.lastIndex() + 1, scanBytes)
      this.noteAppended(entries)
      next += entries.length
    }
  }

  /** The entries replace everything in the log from the first of them on. */
  noteAppended(entries: readonly Entry[]): void {
    const from = entries[0]?.index ?? Number.POSITIVE_INFINITY
    if (this.#all.length > 0) this.#all = this.#all.filter(({ loggedAt }) => loggedAt < from)
    for (const entry of entries)
      if (isDecision(entry)) this.#all = [...this.#all, { ...decodeDecision(entry), loggedAt: entry.index }]
  }

  forgetUpTo(index: number): void {
    this.#all = this.#all.filter(({ loggedAt }) => loggedAt > index)
  }

  /** Whether a decision replaces this entry. */
  replaces({ data, index }: Entry): boolean {
    return this.#all.some((one) => one.index === index && one.replacement && one.digest === digestData(data))
  }

  listFor({ digest, index }: EntryVersion): readonly LoggedDecision[] {
    return this.#all.filter((one) => one.index === index && one.digest === digest)
  }
}
