/**
 * Writes the dead-letter file of a single-machine deployment, as JSON lines that an operator can read and
 * retry.
 *
 * When the file reaches `fileBytesMax` it is rotated, and only one old file is kept. A line is never split
 * between files. Source: docs/reference/spec.md NOTE9.
 */
import { appendFile, rename, stat } from 'node:fs/promises'
import { dropLines } from '../../lib/runtime/drop-lines.ts'
import { type EraseStep, isRemovedLine } from './erasure.ts'
import type { OutgoingMessage } from './queue.ts'

/** Size of a dead-letter file, used when there is no queue. There are two files, and the older one is deleted. */
const fileBytesMax = 10_485_760

export type DeadLetterWriter = (message: OutgoingMessage, reason: string) => Promise<void>

/**
 * Appends one line per message: `{at, reason, recipient, endpoint?, signers?, body}`. `at` is in epoch ms,
 * and `body` is the CloudEvent as text. Rejects if the file cannot be written, and the message is then not
 * settled.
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
  /** Writes are serialised, so that two never rotate the file concurrently. */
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
