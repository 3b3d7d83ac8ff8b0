/**
 * Reads and changes the encrypted record in which members share settings and secrets.
 *
 * The record is a JSON object of named parts. A change replaces the whole record, and only if nobody else has changed it
 * since it was read. Parts that this version does not know are kept.
 */
import { isDeepStrictEqual } from 'node:util'
import pLimit from 'p-limit'
import type { z } from 'zod'
import type { Clock } from '../../lib/runtime/clock.ts'
import type { Logger } from '../../lib/runtime/logger.ts'
import { Loop } from '../../lib/runtime/loop.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { type Cluster, ClusterError, reads, sharedRecordLengthMax } from '../../state-cluster/index.ts'
import { seal, unseal } from './keys.ts'
import type { SharedPart } from './member.ts'
import { listKeys, type MemberFile } from './member-file.ts'
import { rosterPart, rosterSchema } from './roster.ts'
import { MemberError } from './settings.ts'

type Parts = Readonly<Record<string, unknown>>
type RecordCluster = Pick<Cluster, 'propose' | 'read' | 'readBarrier'>

const firstGroup = 0 as GroupId
const pollMs = 400
/** Attempts to change the record while other members change it too. */
const writeAttempts = 20

/** Resolves with false if the record is no longer at `expected`. Rejects with ClusterError or MemberError. */
export async function writeParts(cluster: RecordCluster, expected: number, parts: Parts): Promise<boolean> {
  const [key = ''] = rosterSchema.parse(parts[rosterPart]).keys
  const sealed = seal(key, expected + 1, JSON.stringify(parts))
  if (sealed.length > sharedRecordLengthMax)
    throw new MemberError('limit_exceeded', 'the settings that the members share would become too large')

  const reply = await cluster.propose(firstGroup, { type: 'write_shared_record', expected, sealed })
  if (reply.ok || reply.code === 'state_changed') return reply.ok
  throw new MemberError(reply.code, `the settings that the members share were refused: ${reply.code}`)
}

export interface SharedRecordOptions {
  readonly cluster: RecordCluster
  readonly readFile: () => MemberFile
  readonly clock: Clock
  readonly logger: Logger
}

export class SharedRecord {
  readonly #options: SharedRecordOptions
  readonly #listeners = new Set<() => void>()
  readonly #inTurn = pLimit(1)
  #loop: Loop | undefined
  #version: number
  /** Absent until a record has been read. */
  #parts: Parts | undefined

  /** Needs no majority: it starts with what a replica has applied. */
  static async open(options: SharedRecordOptions): Promise<SharedRecord> {
    const { clock, logger } = options
    const record = new SharedRecord(options)
    const turn = async (): Promise<boolean> => {
      await record.readApplied()
      return false
    }
    await turn()
    const onFault = (error: unknown): void => logger.error('shared_record_failed', { error })
    record.#loop = new Loop({ clock, random: Math.random, idleMs: pollMs, turn, onFault })
    return record
  }

  private constructor(options: SharedRecordOptions) {
    this.#options = options
    // A replica that lags must not take this member back to a record that it has left behind.
    this.#version = Math.max(0, options.readFile().version - 1)
  }

  get version(): number {
    return this.#version
  }

  async close(): Promise<void> {
    await this.#loop?.stop()
  }

  /** Reads what the replica has applied, if it responds. Needs no majority. */
  async readApplied(): Promise<void> {
    await this.#look().catch((error: unknown) => {
      if (!(error instanceof ClusterError)) throw error
    })
  }

  /** Reads everything that was committed before the call. Rejects with ClusterError. */
  async refresh(): Promise<void> {
    await this.#options.cluster.readBarrier?.(firstGroup)
    const latest = await this.#look()
    if (this.#parts === undefined || this.#version < latest)
      throw new ClusterError('unavailable', "this member does not have the members' current key yet")
  }

  part<Value>(name: string, schema: z.ZodType<Value>): SharedPart<Value> {
    let parsed: { readonly from: unknown; readonly value: Value | undefined } | undefined
    const readValue = (): Value | undefined => {
      const from = this.#parts?.[name]
      if (parsed === undefined || parsed.from !== from)
        parsed = { from, value: schema.optional().parse(from) }
      return parsed.value
    }

    return {
      get value() {
        return readValue()
      },
      read: () => this.refresh().then(readValue),
      change: (edit) => this.#inTurn(() => this.#change(name, () => edit(readValue()))),
      follow: (listener) => {
        let told = readValue()
        const tell = (): void => {
          if (isDeepStrictEqual(told, readValue())) return
          told = readValue()
          listener(told)
        }
        this.#listeners.add(tell)
        return () => void this.#listeners.delete(tell)
      },
    }
  }

  async #change<Value>(name: string, edit: () => Value): Promise<Value> {
    for (let attempt = 0; attempt < writeAttempts; attempt++) {
      await this.refresh()
      const expected = this.#version
      const value = edit()
      const text = JSON.stringify({ ...this.#parts, [name]: value })
      if (text === JSON.stringify(this.#parts)) return value

      const parts = JSON.parse(text)
      if (!(await writeParts(this.#options.cluster, expected, parts))) continue
      this.#take(expected + 1, parts)
      return value
    }
    throw new ClusterError('overloaded', 'other members keep changing the shared settings: try again')
  }

  /** Resolves with the version that the replica has. */
  async #look(): Promise<number> {
    const { cluster, readFile } = this.#options
    const { sealed, version } = await cluster.read(reads.sharedRecord, { known: this.#version })
    const text = sealed && unseal(listKeys(readFile()), version, sealed)
    if (text) this.#take(version, JSON.parse(text))
    return version
  }

  #take(version: number, parts: Parts): void {
    if (version <= this.#version) return
    this.#version = version
    this.#parts = parts
    for (const listener of this.#listeners) {
      try {
        listener()
      } catch (error) {
        this.#options.logger.error('shared_record_failed', { error })
      }
    }
  }
}
