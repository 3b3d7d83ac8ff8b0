/**
 * Keeps the dead-letter file equal on all members. It stays a file, so backups and `martillo notifications` work as on
 * a single server.
 *
 * The file only grows: a line is a dead letter, or says that one is settled. A new line counts once a majority has it,
 * and each member fetches the lines that it lacks. Source: docs/internals/spec.md MEMBERS11.
 */
import type { DeadLetterCopy } from '../../services/notifier/index.ts'
import { CallError } from './calls.ts'
import { askMembers, lackMajority, listOthersUp, type Peers } from './majority.ts'
import type { CallOptions } from './member.ts'

export class SharedDeadLetters {
  readonly #member: Peers
  readonly #copy: DeadLetterCopy
  /** The version of each member's file that this member has merged. */
  readonly #merged = new Map<string, string>()

  constructor(member: Peers, copy: DeadLetterCopy) {
    this.#member = member
    this.#copy = copy

    member.handle('dead-letters.add', async (line) => {
      await copy.append(line.toString())
      return new Uint8Array()
    })
    // The response is the version on a line of its own, followed by the file unless the caller has that version.
    member.handle('dead-letters.read', async (known) => {
      const version = await copy.readVersion()
      return Buffer.from(`${version}\n${known.toString() === version ? '' : await copy.read()}`)
    })
  }

  /** Resolves when a majority has a line that this member has written. Rejects with `CallError`. */
  async share(line: string): Promise<void> {
    const member = this.#member
    const { isMajority } = await askMembers(member, async (name) => {
      if (name !== member.name) await member.call(name, 'dead-letters.add', Buffer.from(line))
    })
    if (!isMajority) throw lackMajority('record a change of the dead letters')
  }

  /** Fetches the lines of the members that respond. Rejects if they cannot be checked or written here. */
  async catchUp(options: CallOptions): Promise<void> {
    const fetchFrom = async (name: string): Promise<void> => {
      const known = Buffer.from(this.#merged.get(name) ?? '')
      const body = await this.#member.call(name, 'dead-letters.read', known, options).catch((error) => {
        if (!(error instanceof CallError)) throw error
      })
      if (body === undefined) return

      const [version = '', ...lines] = body.toString().split('\n')
      await this.#copy.merge(lines)
      this.#merged.set(name, version)
    }
    await Promise.all(listOthersUp(this.#member).map(({ name }) => fetchFrom(name)))
  }
}
