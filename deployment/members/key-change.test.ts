/** Changes of the members' key under seeded crashes, partitions, lost responses and replacements. */
import { setImmediate } from 'node:timers/promises'
import { expect, it } from 'vitest'
import { ManualClock } from '../../lib/runtime/clock.ts'
import { silentLogger } from '../../lib/runtime/logger.ts'
import { Random } from '../../lib/runtime/random.ts'
import { type Cluster, ClusterError } from '../../state-cluster/index.ts'
import { Directory } from './directory.ts'
import { KeyChanger } from './key-change.ts'
import { createMemberKey, nameKey, seal, unseal } from './keys.ts'
import { listKeys, type MemberFile } from './member-file.ts'
import { dropMember, findNewestKey, isKeyExposed, type Roster, rosterPart } from './roster.ts'
import { SharedRecord } from './shared-record.ts'

interface Machine {
  disk: MemberFile
  /** Every key that was ever on its disk. */
  readonly seen: Set<string>
  /** A crash raises this, and work of an earlier run then fails. */
  run: number
  isCutOff: boolean
  step?: (() => Promise<void>) | undefined
  isBusy: boolean
}

class World {
  /** Every version of the sealed record, as a backup has them. */
  readonly log = ['']
  readonly machines = new Map<number, Machine>()
  readonly #random: Random
  /** Reads and writes in flight. The seed picks which completes next. */
  readonly #pending: (() => void)[] = []
  roster: Roster = { keys: [createMemberKey()], nextNodeId: 1, members: [], invitations: [] }

  constructor(random: Random) {
    this.#random = random
  }

  commit(roster: Roster): void {
    this.roster = roster
    this.log.push(seal(roster.keys[0] as string, this.log.length, JSON.stringify({ [rosterPart]: roster })))
  }

  join(): void {
    const { keys, nextNodeId: nodeId } = this.roster
    const members = [
      ...this.roster.members,
      { nodeId, address: '', keyName: nameKey(findNewestKey({ keys })), hasJoined: true },
    ]
    const nextNodeId = nodeId + 1
    const disk: MemberFile = {
      stage: 'member',
      cluster: 'c',
      groupCount: 1,
      retiredKeys: [],
      version: this.log.length,
      nodeId,
      nextNodeId,
      keys,
      members,
    }
    this.commit({ ...this.roster, members, nextNodeId })
    this.machines.set(nodeId, { disk, seen: new Set(keys), run: 0, isCutOff: false, isBusy: false })
  }

  /** Removed machines keep running too, and can still read and write the log. */
  async advance(): Promise<void> {
    for (const machine of this.machines.values()) if (!machine.isBusy) void this.#work(machine)
    await setImmediate()
    this.#pending.splice(this.#random.below(Math.max(1, this.#pending.length)), 1)[0]?.()
  }

  /** The keys that follow from a machine's disk and the whole log. */
  listKnownKeys({ seen }: Machine): string[] {
    const known = new Set(seen)
    for (const [version, sealed] of this.log.entries())
      for (const [, key] of unseal([...known], version, sealed)?.matchAll(/"([\w-]{43})"/g) ?? [])
        known.add(key as string)
    return [...known]
  }

  async #work(machine: Machine): Promise<void> {
    const { run } = machine
    machine.isBusy = true
    try {
      machine.step ??= await this.#boot(machine)
      await machine.step()
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error
    }
    if (machine.run !== run) machine.step = undefined
    machine.isBusy = false
  }

  async #boot(machine: Machine): Promise<() => Promise<void>> {
    const { run } = machine
    const pass = async (needsNetwork: boolean): Promise<void> => {
      await new Promise<void>((resolve) => this.#pending.push(resolve))
      if (machine.run !== run || (needsNetwork && machine.isCutOff))
        throw new ClusterError('unavailable', 'lost')
    }
    const write = async (file: MemberFile): Promise<void> => {
      await pass(false)
      machine.disk = file
      for (const key of listKeys(file)) machine.seen.add(key)
    }
    const cluster = {
      read: async () => {
        const latest = { version: this.log.length - 1, sealed: this.log.at(-1) }
        await pass(true)
        return latest
      },
      propose: async (_: unknown, { expected, sealed }: { expected: number; sealed: string }) => {
        await pass(true)
        if (expected !== this.log.length - 1) return { ok: false, code: 'state_changed' }
        this.roster = JSON.parse(unseal([...machine.seen], expected + 1, sealed) as string)[rosterPart]
        this.log.push(sealed)
        await pass(true)
        return { ok: true }
      },
    } as unknown as Cluster

    const directory = new Directory(write, machine.disk, () => undefined)
    const record = await SharedRecord.open({
      cluster,
      readFile: directory.read,
      clock: new ManualClock(),
      logger: silentLogger,
    })
    const changer = new KeyChanger(directory, record)
    return () => record.readApplied().then(() => changer.step())
  }
}

it.each(Array.from({ length: 20 }, (_, seed) => seed + 1))(
  'MEMBERS6 no member is locked out, and no removed one learns the final key (seed %i)',
  async (seed) => {
    const random = new Random(seed)
    const world = new World(random)
    const listMembers = () => world.roster.members.map(({ nodeId }) => world.machines.get(nodeId) as Machine)
    function remove({ disk }: Machine) {
      const roster = dropMember(world.roster, disk.nodeId)
      // A record from release 0.7.0 can have an interim key.
      return world.commit(
        random.chance(0.3) ? { ...roster, keys: [...roster.keys, createMemberKey()] } : roster,
      )
    }
    async function advance(): Promise<void> {
      await world.advance()
      const lockedOut = listMembers().filter(
        ({ disk }) => !listKeys(disk).includes(world.roster.keys[0] as string),
      )
      expect(lockedOut).toEqual([])
    }
    for (let count = 0; count < 4; count++) world.join()
    remove(random.pick(listMembers()))

    for (let step = 0; step < 800; step++) {
      const members = listMembers()
      const machine = random.pick(members)
      if (random.chance(0.015)) {
        machine.run += 1
        machine.step = undefined
      }
      if (random.chance(machine.isCutOff ? 0.1 : 0.015)) machine.isCutOff = !machine.isCutOff
      if (members.length > 1 && random.chance(0.005)) remove(machine)
      if (members.length < 5 && random.chance(0.005)) world.join()
      await advance()
    }

    for (const machine of listMembers()) machine.isCutOff = false
    for (let step = 0; step < 5_000 && isKeyExposed(world.roster); step++) await advance()
    expect(isKeyExposed(world.roster)).toBe(false)
    expect(world.roster.keys).toHaveLength(1)
    for (const machine of world.machines.values())
      expect(world.listKnownKeys(machine).includes(findNewestKey(world.roster))).toBe(
        listMembers().includes(machine),
      )
  },
)
