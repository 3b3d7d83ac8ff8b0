/**
 * Remembers which members signed the ledger when, so that a receipt stays verifiable with the keys that the server
 * publishes, after its signers are down, removed or outvoted by a larger majority.
 *
 * The acting member notes each set of voters in the shared record. Every member keeps a copy in a file, for the day
 * when it goes on alone.
 *
 * Source: docs/internals/spec.md MEMBERS9.
 */
import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { jsonOf } from '../../lib/runtime/log-search.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import type { GroupId } from '../../protocol/ids.ts'
import { reads } from '../../state-cluster/index.ts'
import { publishFile, streamOf, unlessAbsent } from '../backup/streams.ts'
import { loopService } from './link.ts'
import type { RunningMember } from './running-member.ts'

export const signersPart = 'signers'
const fileName = 'ledger-signers.json'
const lookEveryMs = 1_000
/** The oldest sets are forgotten beyond this length, because the shared record is small. */
const signersTextMax = 64_000

const signersSchema = z.array(
  z.object({
    origin: z.string(),
    voters: z.array(z.int()),
    keys: z.array(z.string()),
    quorum: z.int(),
    /** The ledger's size when other voters took over. Absent for the last voters of each origin. */
    size: z.int().optional(),
  }),
)
type Signers = z.infer<typeof signersSchema>

export async function readSignersFile(dataDir: string): Promise<Signers> {
  const text = await readFile(join(dataDir, fileName), 'utf8').catch(unlessAbsent)
  return signersSchema.safeParse(jsonOf(text ?? '')).data ?? []
}

/** Returns the list with the present voters of one ledger, which has `size` entries. */
export function noteSigners(before: Signers, present: Signers[number], size: number): Signers {
  const last = before.find((one) => one.origin === present.origin && one.size === undefined)
  if (last !== undefined && isDeepStrictEqual(last.voters, present.voters)) {
    // A replica knows only the keys of the voters that it has heard from since it started.
    const keys = [...new Set([...last.keys, ...present.keys])]
    return before.map((one) => (one === last ? { ...one, keys } : one))
  }

  const all = [...before.map((one) => (one === last ? { ...one, size } : one)), present]
  while (JSON.stringify(all).length > signersTextMax) all.shift()
  return all
}

/** Resolves with the server's `listSigners`. */
export async function startSigners(
  start: StartService,
  dataDir: string,
  member: RunningMember,
): Promise<() => Signers> {
  let inFile = await readSignersFile(dataDir)

  const part = member.share(signersPart, signersSchema)
  async function look(running: RunningMember): Promise<void> {
    const shared = part.value ?? inFile
    if (!isDeepStrictEqual(shared, inFile))
      await publishFile(join(dataDir, fileName), streamOf(Buffer.from(JSON.stringify(shared))), {
        replace: true,
      })
    inFile = shared

    for (const groupId of running.isActing() ? running.cluster.groups : []) {
      const note = await readPresentSigners(running, groupId)
      if (note !== undefined && !isDeepStrictEqual(note(part.value), part.value)) await part.change(note)
    }
  }
  await start(loopService('ledger signers', member.parts, lookEveryMs, () => look(member)))
  return () => part.value ?? inFile
}

/** Returns the change that records them, or `undefined` while that is not possible. */
async function readPresentSigners({ cluster }: RunningMember, groupId: GroupId) {
  const members = await cluster.members(groupId)
  const voters = members
    .flatMap(({ nodeId, role }) => (role === 'voter' ? [nodeId] : []))
    .sort((a, b) => a - b)
  const ledger = await cluster.read(reads.ledger, { groupId })
  if (ledger?.head.signed === undefined) return undefined

  // The replica that responded may not have applied the latest change of the voters yet.
  const keys = ledger.head.keys.filter((key) => voters.some((id) => key.startsWith(`martillo/node-${id}+`)))
  const present = {
    origin: ledger.head.signed.origin,
    voters,
    keys,
    quorum: Math.floor(voters.length / 2) + 1,
  }
  return (before: Signers | undefined): Signers => noteSigners(before ?? [], present, ledger.size)
}
