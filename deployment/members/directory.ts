/** The replica process's copy of `member.json`. A change is in effect immediately, and written in order. */
import { isDeepStrictEqual } from 'node:util'
import { compact } from '../../state-cluster/index.ts'
import { type MemberFile, replaceKeys, wasRemoved } from './member-file.ts'
import type { Roster } from './roster.ts'

export class Directory {
  readonly #write: (file: MemberFile) => Promise<void>
  readonly #onChange: () => void
  #file: MemberFile
  #saved: MemberFile
  #saving: Promise<unknown> = Promise.resolve()

  constructor(write: (file: MemberFile) => Promise<void>, file: MemberFile, onChange: () => void) {
    this.#write = write
    this.#file = file
    this.#saved = file
    this.#onChange = onChange
  }

  readonly read = (): MemberFile => this.#file

  change(changes: Partial<MemberFile>): void {
    const file = { ...this.#file, ...changes }
    if (isDeepStrictEqual(file, this.#file)) return
    this.#file = file
    this.#onChange()
  }

  /** Resolves when all changes so far are durable. */
  save(): Promise<void> {
    const saved = this.#saving.then(async () => {
      const file = this.#file
      if (file !== this.#saved) await this.#write(file)
      this.#saved = file
    })
    this.#saving = saved.catch(() => undefined)
    return saved
  }

  /** Notes where a member is. It may be one that joined while this member was away. */
  noteAddress(nodeId: number, address: string): void {
    const { members } = this.#file
    if (wasRemoved(this.#file, nodeId)) return
    const isKnown = members.some((one) => one.nodeId === nodeId)
    const moved = members.map((one) => (one.nodeId === nodeId ? { ...one, address } : one))
    this.change({ members: isKnown ? moved : [...members, { nodeId, address }] })
  }

  /** Takes over a version of the roster. Addresses that are known stay, because greetings are newer than the log. */
  follow(roster: Roster, version: number): void {
    const before = this.#file
    if (version < before.version) return

    const listed = roster.members.map(({ address, nodeId, url }) =>
      compact({
        nodeId,
        address: before.members.find((one) => one.nodeId === nodeId)?.address ?? address,
        url,
      }),
    )
    const newer = before.members.filter(({ nodeId }) => nodeId >= roster.nextNodeId)
    const members = [...listed, ...newer]
    this.change({ ...replaceKeys(before, roster.keys), version, nextNodeId: roster.nextNodeId, members })
  }
}
