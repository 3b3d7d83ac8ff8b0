/**
 * The file of notifications that a house on one machine gave up.
 * It holds JSON lines that an operator can read and post again.
 * Invariant: at most two files of `fileBytesMax`; when the first is full it replaces the second. Each line is whole.
 * Source: docs/reference/spec.md NOTE9.
 */
import { appendFile, rename, stat } from 'node:fs/promises'
import { dropLines } from '../../lib/runtime/drop-lines.ts'
import { type EraseStep, isRemovedLine } from './erasure.ts'
import type { OutgoingMessage } from './queue.ts'

const fileBytesMax = 10_485_760

export type DeadLetterWriter = (message: OutgoingMessage, reason: string) => Promise<void>

/**
 * Appends a line for each message: `{at, reason, recipient, endpoint?, signers?, body}`, `at` in epoch ms, `body` the
 * CloudEvent as text. Rejects when the file cannot be written: the message has not ended then.
 */
export function deadLetterFile(
  path: string,
  nowMs: () => number,
  bytesMax = fileBytesMax,
): DeadLetterWriter & { readonly erase: EraseStep } {
  let last: Promise<void> = Promise.resolve()
  const append = async (text: string): Promise<void> => {
    const size = await stat(path).then(
      (file) => file.size,
      () => 0,
    )
    if (size > 0 && size + text.length > bytesMax) await rename(path, `${path}.1`)
    await appendFile(path, text, { mode: 0o600 })
  }
  /** One at a time, so that two never rename at once. */
  const inOrder = (work: () => Promise<void>): Promise<void> => {
    const done = last.then(work)
    last = done.catch(() => undefined)
    return done
  }
  const write: DeadLetterWriter = (message, reason) => {
    const { body, endpoint, groupId: recipient, signers } = message
    const line = `${JSON.stringify({ at: nowMs(), reason, recipient, endpoint, signers, body })}\n`
    return inOrder(() => append(line))
  }
  const erase: EraseStep = (isRemoved) =>
    inOrder(async () => {
      for (const file of [`${path}.1`, path]) await dropLines(file, isRemovedLine(isRemoved))
    })
  return Object.assign(write, { erase })
}
