/**
 * Replaces the members' key after a removal. The removed member may still read the record, as from the backup, so the
 * new key enters it only wrapped for each remaining member.
 *
 *   a removal ──► each member adds a public key ──► the last one offers a key ──► each stores it ──► it seals the record
 *
 * A further removal starts over. A member that cannot unwrap the offer, because it has restarted or joined since,
 * replaces the offer.
 *
 * Invariant: every member has a key on disk before that key seals the record.
 * Source: docs/internals/spec.md MEMBERS6.
 */
import type { Directory } from './directory.ts'
import { createKeyPair, createMemberKey, formatPublicKey, nameKey, unwrapKey, wrapKey } from './keys.ts'
import {
  countRemovals,
  dropOlderKeys,
  editMember,
  findNewestKey,
  isKeyExposed,
  type Roster,
  rosterPart,
  rosterSchema,
} from './roster.ts'
import type { SharedRecord } from './shared-record.ts'

type KeyChange = NonNullable<Roster['keyChange']>

function findChange(roster: Roster): KeyChange {
  const removals = countRemovals(roster)
  return roster.keyChange?.removals === removals ? roster.keyChange : { removals, publicKeys: {} }
}

/** The node ids that the change of the key waits for, or `undefined` if no change is due. */
export function listAwaited(roster: Roster): readonly number[] | undefined {
  if (!isKeyExposed(roster)) return undefined
  const { offer, publicKeys } = findChange(roster)
  const nodeIds = roster.members.map(({ nodeId }) => nodeId)
  return nodeIds.filter((nodeId) => !(offer?.storedBy.includes(nodeId) ?? nodeId in publicKeys))
}

export class KeyChanger {
  readonly #directory: Directory
  readonly #record: SharedRecord
  readonly #pair = createKeyPair()

  constructor(directory: Directory, record: SharedRecord) {
    this.#directory = directory
    this.#record = record
  }

  /** Stores the roster's keys, and takes this member's next step. Call it repeatedly. Rejects with ClusterError. */
  async step(): Promise<void> {
    const directory = this.#directory
    const part = this.#record.part(rosterPart, rosterSchema)
    const roster = part.value
    if (roster === undefined) return

    directory.follow(roster, this.#record.version)
    directory.change({ nextKey: this.#receiveOffer(roster) })
    const { keys, nextKey, nodeId } = directory.read()
    await directory.save()

    const keyName = nameKey(findNewestKey({ keys }))
    const update = (before: Roster): Roster =>
      this.#advance(dropOlderKeys(editMember(before, nodeId, { keyName })), nextKey)
    if (JSON.stringify(update(roster)) !== JSON.stringify(roster))
      await part.change((before) => before && update(before))
  }

  #receiveOffer(roster: Roster): string | undefined {
    const { nextKey, nodeId } = this.#directory.read()
    const { offer } = findChange(roster)
    if (nextKey !== undefined && nameKey(nextKey) === offer?.keyName) return nextKey

    const wrapped = offer?.wrapped[nodeId]
    return wrapped && unwrapKey(wrapped, this.#pair)
  }

  #advance(roster: Roster, storedKey: string | undefined): Roster {
    const { nodeId } = this.#directory.read()
    if (!isKeyExposed(roster) || !roster.members.some((one) => one.nodeId === nodeId)) return roster

    const change = findChange(roster)
    const { offer, removals } = change
    if (storedKey !== undefined && offer?.keyName === nameKey(storedKey)) {
      const storedBy = [...new Set([...offer.storedBy, nodeId])]
      if (roster.members.every((one) => storedBy.includes(one.nodeId))) return switchKey(roster, storedKey)
      return { ...roster, keyChange: { ...change, offer: { ...offer, storedBy } } }
    }

    const publicKey = formatPublicKey(this.#pair)
    if (change.publicKeys[nodeId] === publicKey) return roster
    const publicKeys = { ...change.publicKeys, [nodeId]: publicKey }
    const isComplete = roster.members.every((one) => one.nodeId in publicKeys)
    return {
      ...roster,
      keyChange: { removals, publicKeys, offer: isComplete ? createOffer(publicKeys) : undefined },
    }
  }
}

function createOffer(publicKeys: KeyChange['publicKeys']): KeyChange['offer'] {
  const key = createMemberKey()
  const wrapped = Object.entries(publicKeys).map(([nodeId, publicKey]) => [nodeId, wrapKey(key, publicKey)])
  return { keyName: nameKey(key), wrapped: Object.fromEntries(wrapped), storedBy: [] }
}

function switchKey(roster: Roster, key: string): Roster {
  const members = roster.members.map((one) => ({ ...one, keyName: nameKey(key) }))
  return { ...roster, members, keys: [key], keyRemovals: countRemovals(roster), keyChange: undefined }
}
