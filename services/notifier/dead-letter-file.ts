/**
 * Writes the dead-letter file of a deployment without a queue, as JSON lines that an operator can read and
 * retry.
 *
 * When the file reaches `fileBytesMax` it is rotated, and only one old file is kept. A line is never split
 * between files. Source: docs/internals/spec.md NOTE9, MEMBERS11.
 */
import { existsSync } from 'node:fs'
import { appendFile, readFile, rename, stat } from 'node:fs/promises'
import pLimit from 'p-limit'
import { dropLines } from '../../lib/runtime/drop-lines.ts'
import { type EraseStep, type IsRemoved, isRemovedLine } from './erasure.ts'
import type { OutgoingMessage } from './queue.ts'

/** Size of a dead-letter file, used when there is no queue. There are two files, and the older one is deleted. */
const fileBytesMax = 10_485_760

export type DeadLetterWriter = (message: OutgoingMessage, reason: string) => Promise<void>

/** A dead letter, or `{at, settled: id}` to mark one as settled. `at` is in epoch ms, and `body` is the CloudEvent. */
interface Line {
  readonly at: number
  readonly settled?: string
  readonly reason?: string
  readonly recipient?: string
  readonly endpoint?: string
  readonly signers?: readonly string[]
  readonly body?: string
}

/** Returns `undefined` for a line that a full disk or a crash truncated. */
export function parseLine(text: string): Line | undefined {
  try {
    return JSON.parse(text) as Line
  } catch {
    return undefined
  }
}

function ignoreMissing(error: NodeJS.ErrnoException): undefined {
  if (error.code !== 'ENOENT') throw error
}

/** The text of the old file, followed by that of the current one. */
export async function readLetterFiles(path: string): Promise<string> {
  const texts = await Promise.all(
    [`${path}.1`, path].map((file) => readFile(file, 'utf8').catch(ignoreMissing)),
  )
  return texts.join('')
}

/** A member's file, as the other members use it. Lines have no line break. */
export interface DeadLetterCopy {
  /** Changes whenever the file does, also if another process changed it. */
  readVersion(): Promise<string>
  read(): Promise<string>
  /** Resolves when the line is durable. */
  append(line: string): Promise<void>
  /** Appends the lines that this file lacks. */
  merge(lines: readonly string[]): Promise<void>
}

/** What a member's file needs beyond a single server's. */
interface Sharing {
  /** Resolves when a majority has the line. */
  share(line: string): Promise<void>
  /** Returns a check that remembers its results. */
  checkRemovals(): IsRemoved
}

/** The writer rejects if the file cannot be written or shared, and the message is then not settled. */
export function deadLetterFile(
  path: string,
  nowMs: () => number,
  bytesMax = fileBytesMax,
  sharing?: Sharing,
): DeadLetterWriter & { readonly erase: EraseStep; readonly copy: DeadLetterCopy } {
  /** Writes are serialised, so that two never rotate the file concurrently. */
  const inOrder = pLimit(1)

  async function append(line: string, flush = sharing !== undefined): Promise<void> {
    const size = (await stat(path).catch(() => undefined))?.size ?? 0
    if (size > 0 && size + line.length >= bytesMax) await rename(path, `${path}.1`)
    await appendFile(path, `${line}\n`, { mode: 0o600, flush })
  }

  const write: DeadLetterWriter = async (message, reason) => {
    const { body, endpoint, groupId: recipient, signers } = message
    const line = JSON.stringify({ at: nowMs(), reason, recipient, endpoint, signers, body })
    await inOrder(() => append(line))
    await sharing?.share(line)
  }

  const erase: EraseStep = (isRemoved) =>
    inOrder(async () => {
      for (const file of [`${path}.1`, path]) await dropLines(file, isRemovedLine(isRemoved))
    })

  async function merge(lines: readonly string[]): Promise<void> {
    const own = (await readLetterFiles(path)).split('\n')
    const known = new Set(own)
    // Rotation and erasure may have dropped a line here, and another member must not bring it back.
    const keptFromMs = existsSync(`${path}.1`) ? (parseLine(own[0] ?? '')?.at ?? 0) : 0
    const isErased = isRemovedLine(sharing?.checkRemovals() ?? (async () => false))

    const lacking: string[] = []
    for (const line of new Set(lines))
      if (!known.has(line) && (parseLine(line)?.at ?? -1) >= keptFromMs && !(await isErased(line)))
        lacking.push(line)
    for (const [at, line] of lacking.entries()) await append(line, at === lacking.length - 1)
  }

  const copy: DeadLetterCopy = {
    async readVersion() {
      const file = await stat(path).catch(ignoreMissing)
      return `${file?.size ?? 0}-${file?.mtimeMs ?? 0}`
    },
    read: () => inOrder(() => readLetterFiles(path)),
    append: (line) => inOrder(() => append(line)),
    async merge(lines) {
      if (lines.some((line) => line !== '')) await inOrder(() => merge(lines))
    },
  }
  return Object.assign(write, { copy, erase })
}
