/**
 * Keeps two e-mails about sellers' sales from being on their way to one reader at once, when the slower could arrive last and be
 * untrue. A queue does that for other mail, but each correction by a seller has a queue of its own.
 */
import { Mutex } from 'es-toolkit'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import { messageRules } from '../../../protocol/office/mail-kinds.ts'

export class ReaderLocks {
  readonly #locks = new Map<string, Mutex>()

  /** Returns the function that releases the lock. */
  async acquire({ kind, recipient, seller }: MailNotice): Promise<() => void> {
    if (seller === undefined) return () => undefined

    const key = `${recipient} ${messageRules[kind].queue}`
    const lock = this.#locks.getOrInsertComputed(key, () => new Mutex())
    await lock.acquire()
    return () => {
      lock.release()
      if (!lock.isLocked) this.#locks.delete(key)
    }
  }
}
