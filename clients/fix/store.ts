/**
 * The file of one session. It holds what is needed to continue the session after the gateway was killed.
 *
 *   format 2              always the first line. Release 0.3.0 wrote format 1, which has no such line.
 *   {"checkpoint":{…}}    the open orders at a position in the account stream, and the next sequence number there
 *   o 17 3                sequence numbers 17 to 19 went to messages that are not reports of account events
 *   i 55                  the next sequence number expected from the client
 *   confirmed [18]        the client was last heard from, with no gap, when our next sequence number was 18
 *   request {…}           a new order or replacement, with its ClOrdID and order number. A later line adds how it ended
 *   cancels [7,["C-1"]]   the cancel requests for order 7
 *   sent {…}              a message that can be resent but has no account event, such as a reject
 *   r 12 7, c 13 7, x 13  format 1 only: 12 replaces order 7, 13 cancels it, 13 was rejected
 *
 * Execution reports are rebuilt from the account stream and are not stored. A line is written before any message that depends on
 * it is sent, so an incomplete last line can be ignored. Source: docs/guides/fix.md, "Session files"; spec FIX4, FIX5.
 */

import {
  closeSync,
  existsSync,
  fdatasyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  readSync,
  renameSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { syncFolder } from '../../lib/runtime/sync-path.ts'
import type { Field } from './message.ts'
import type { Block } from './numbers.ts'
import type { EndedOrder, OrderFacts } from './order-facts.ts'
import { type NumberedRequest, RequestLog } from './request-log.ts'

export interface Checkpoint {
  readonly number: number
  /** A position in the account stream. */
  readonly cursor: string
  /** Account events up to this `seq` are already reflected in `orders`. */
  readonly seq: number
  readonly orders: readonly OrderFacts[]
}

export interface SentMessage {
  readonly number: number
  /** Its SendingTime. */
  readonly time: string
  readonly fields: readonly Field[]
}

const format = 2
/**
 * Checkpoints kept per session. A resend starts at the nearest one. Older checkpoints are thinned out, so older resends
 * take longer.
 */
const checkpointsMax = 64
/** A session's file is compacted when this much has been appended to it. */
const fileBytesMax = 16 * 1024 * 1024
/** Rejects and mass cancel reports that are kept for a resend. Older ones are gap-filled. */
const sentMax = 1_000

export class SessionStore {
  readonly own: Block[] = []
  readonly log = new RequestLog()
  /** In sequence order. */
  readonly sent: SentMessage[] = []
  #checkpoints: Checkpoint[] = []
  #incoming = 1
  #confirmed = 1
  readonly #path: string
  #file = -1
  #appendedBytes = 0
  #lines = ''
  /** The directory was synced since the last rename. */
  #isNameSynced = false

  /** Throws if the file cannot be read or written, or has a newer format. An unreadable file is left unchanged. */
  constructor(path: string) {
    this.#path = path
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 })
    const text = existsSync(path) ? readFileSync(path, 'utf8') : ''
    checkFormat(path, text)
    const oldCancels = new Map<string, number>()
    // Anything after the last line break is an incomplete line.
    for (const [at, line] of text.split('\n').slice(0, -1).entries())
      try {
        this.#take(line, oldCancels)
      } catch (cause) {
        throw new Error(`The FIX session file ${path} is damaged at line ${at + 1}`, { cause })
      }
    this.#rewrite()
  }

  /** The next sequence number expected from the client. */
  get incoming(): number {
    return this.#incoming
  }

  /** The client may not have received messages from this sequence number on. */
  get confirmed(): number {
    return this.#confirmed
  }

  get last(): Checkpoint | undefined {
    return this.#checkpoints.at(-1)
  }

  /** The checkpoint from which all messages since `number` can be rebuilt. */
  before(number: number): Checkpoint | undefined {
    return this.#checkpoints.findLast((one) => one.number <= number)
  }

  /** Restarts both sequences at 1. ClOrdIDs are kept, because their orders may still be open. */
  reset(checkpoint: Checkpoint): void {
    this.own.length = 0
    this.sent.length = 0
    this.#checkpoints = [checkpoint]
    this.#incoming = 1
    this.#confirmed = 1
    this.#rewrite()
  }

  noteCheckpoint(checkpoint: Checkpoint): void {
    this.#checkpoints.push(checkpoint)
    if (this.#checkpoints.length > checkpointsMax)
      this.#checkpoints = this.#checkpoints.filter((_, at, all) => at % 2 === 0 || at > all.length / 2)
    this.#add(JSON.stringify({ checkpoint }))
  }

  /** The caller has already added `number` to `own`. */
  noteOwn(number: number): void {
    this.#add(`o ${number}`)
  }

  noteSent(message: SentMessage): void {
    this.#keepSent(message)
    this.#add(formatLine('sent', message))
  }

  noteIncoming(number: number): void {
    if (number === this.#incoming) return
    this.#incoming = number
    this.#add(`i ${number}`)
  }

  noteConfirmed(number: number): void {
    if (number === this.#confirmed) return
    this.#confirmed = number
    this.#add(formatLine('confirmed', [number]))
  }

  noteRequest(request: NumberedRequest): void {
    this.log.add(request)
    this.#add(formatLine('request', request))
  }

  noteEnded(ended: EndedOrder): void {
    const { number } = ended
    const request = this.log.get(number) ?? { number, id: String(number) }
    // Events since the last checkpoint are replayed at each logon.
    if (request.ended === undefined) this.noteRequest({ ...request, ended })
  }

  noteCancels(order: number, ids: readonly string[]): void {
    this.log.setCancels(order, ids)
    this.#add(formatLine('cancels', [order, ids]))
  }

  /** Writes what was noted, so that it survives a kill. Call it before sending anything. Throws if the disk is full. */
  flush(): void {
    if (this.#lines === '' || this.#file === -1) return
    const bytes = Buffer.from(this.#lines)
    this.#lines = ''
    this.#appendedBytes += bytes.length
    try {
      if (this.#appendedBytes > fileBytesMax) this.#rewrite()
      else if (writeSync(this.#file, bytes) < bytes.length) throw new Error(`No space left for ${this.#path}`)
    } catch (error) {
      // Nothing may be appended after an incomplete line.
      this.close()
      throw error
    }
  }

  /** Like `flush`, but what was noted also survives a power failure. */
  sync(): void {
    this.flush()
    fdatasyncSync(this.#file)
    if (!this.#isNameSynced) syncFolder(dirname(this.#path))
    this.#isNameSynced = true
  }

  close(): void {
    this.flush()
    if (this.#file !== -1) closeSync(this.#file)
    this.#file = -1
  }

  #add(line: string): void {
    this.#lines += `${line}\n`
  }

  #keepSent(message: SentMessage): void {
    if (this.sent.push(message) > sentMax) this.sent.shift()
  }

  #take(line: string, oldCancels: Map<string, number>): void {
    if (line.startsWith('{')) {
      this.#checkpoints.push((JSON.parse(line) as { checkpoint: Checkpoint }).checkpoint)
      return
    }
    const [kind = '', first = '', second = ''] = line.split(' ', 3)
    const json = line.slice(kind.length + 1)
    const number = Number(first)
    const last = this.own.at(-1)
    if (kind === 'o' && last?.[1] === number) last[1] += Number(second || 1)
    else if (kind === 'o') this.own.push([number, number + Number(second || 1)])
    else if (kind === 'i') this.#incoming = number
    else if (kind === 'confirmed') [this.#confirmed] = JSON.parse(json) as [number]
    else if (kind === 'request') this.log.add(JSON.parse(json) as NumberedRequest)
    else if (kind === 'cancels') this.log.setCancels(...(JSON.parse(json) as [number, string[]]))
    else if (kind === 'sent') this.#keepSent(JSON.parse(json) as SentMessage)
    else if (kind === 'r') this.log.add({ number, id: first, replaces: Number(second) })
    else if (kind === 'c' || kind === 'x') {
      const order = kind === 'c' ? Number(second) : oldCancels.get(first)
      // After a downgrade, release 0.3.0 has rewritten the lines that it did not know as `c NaN …`.
      if (!order || Number.isNaN(number)) return
      oldCancels.set(first, order)
      const others = this.log.cancelsOf(order).filter((id) => id !== first)
      this.log.setCancels(order, kind === 'c' ? [...others, first] : others)
    } else if (kind !== 'format') throw new Error(`Unknown record "${kind}"`)
  }

  /** Atomically replaces the file with the current state. */
  #rewrite(): void {
    this.#lines = ''
    const from = this.#checkpoints[0]?.number ?? 0
    const blocks = this.own.filter(([, to]) => to > from)
    const lines = [
      `format ${format}`,
      ...this.#checkpoints.map((checkpoint) => JSON.stringify({ checkpoint })),
      ...blocks.map(([first, to]) => `o ${first} ${to - first}`),
      ...this.log.requests.map((request) => formatLine('request', request)),
      ...this.log.cancels.map((cancels) => formatLine('cancels', cancels)),
      ...this.sent.map((message) => formatLine('sent', message)),
      formatLine('confirmed', [this.#confirmed]),
      `i ${this.#incoming}`,
    ]
    // Synced ClOrdIDs must not be replaced by a copy that is only in memory.
    writeFileSync(`${this.#path}.new`, `${lines.join('\n')}\n`, { mode: 0o600, flush: this.log.highest > 0 })
    renameSync(`${this.#path}.new`, this.#path)
    if (this.#file !== -1) closeSync(this.#file)
    this.#file = openSync(this.#path, 'a')
    this.#appendedBytes = 0
    this.#isNameSynced = false
  }
}

/** Release 0.3.0 skips these lines as long as `value` is an object or array, so a downgrade keeps the sequence numbers. */
const formatLine = (kind: string, value: object): string => `${kind} ${JSON.stringify(value)}`

function checkFormat(path: string, beginning: string): void {
  const found = Number(/^format (\d+)/.exec(beginning)?.[1] ?? 1)
  if (found > format)
    throw new Error(
      `The FIX session file ${path} has format ${found}, but this version reads formats up to ${format}. Use the newer version of Martillo that wrote it.`,
    )
}

/** Throws if any session file in the folder was written by a newer version. */
export function checkSessionFiles(folder: string): void {
  const names = existsSync(folder) ? readdirSync(folder) : []
  const beginning = Buffer.alloc(32)
  for (const name of names.filter((one) => one.endsWith('.log'))) {
    const file = openSync(join(folder, name), 'r')
    try {
      checkFormat(join(folder, name), beginning.toString('utf8', 0, readSync(file, beginning)))
    } finally {
      closeSync(file)
    }
  }
}
