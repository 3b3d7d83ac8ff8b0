/**
 * Chaos test: membership changes under load, with a kill at every step of every change.
 *
 * The cluster grows from one node to three to five, replaces a node, and shrinks to one. At each step, the
 * seed picks the leader, the joining or leaving node, or another voter to kill and restart. Node ids are
 * never reused.
 *
 * Each change must end with the requested members, and bidding must continue while one of three or more
 * voters is down. Source: docs/internals/spec.md MEMBER1 to MEMBER6.
 */
import { martillo, until } from '../support/processes.ts'
import type { Station } from '../support/station.ts'
import { type Drill, play, type Scene } from './drill.ts'
import { type Fault, groupOutage, keepOpen, untilAnyBids, wave } from './faults.ts'
import { pause } from './load.ts'

/** Attempts for a membership command that exits without completing its change. Retrying is safe (MEMBER4). */
const attemptsMax = 3
const awayMsMost = 800
/** Long enough for the leader to consider a member inactive. */
const silentMs = 4_000
/** With at least this many voters, the cluster tolerates one being down. */
const safeVoters = 3

interface Change {
  /** The words after `martillo state`. */
  readonly argv: readonly string[]
  /** The node that joins or leaves. */
  readonly node: Station
  /** The expected voters after the change. */
  readonly voters: readonly number[]
}

type Role = 'voter' | 'learner' | undefined

const numberOf = ({ name }: Station): number => Number(name.slice('node-'.length))

/** The members as the leader has them; `undefined` while no node leads. */
async function membersOf({ cluster }: Scene): Promise<ReadonlyMap<number, Role> | undefined> {
  const leader = await cluster.leader()
  const members = leader && (await cluster.statusOf(leader))?.groups[0]?.members
  return members && new Map(members.map(({ nodeId, role }) => [nodeId, role as Role]))
}

async function votersOf(scene: Scene): Promise<readonly number[]> {
  let voters: readonly number[] = []
  await until('a leader says who votes', async () => {
    const members = await membersOf(scene)
    voters = [...(members ?? [])].filter(([, role]) => role === 'voter').map(([nodeId]) => nodeId)
    return voters.length > 0
  })
  return voters
}

/** Saves a node's counters before a kill resets them. */
async function countBefore(scene: Scene, node: Station): Promise<void> {
  const counters = await scene.cluster.countersOf(node).catch(() => ({}))
  for (const [name, count] of Object.entries(counters))
    if (count > 0) scene.count(`${name}_before_kills`, count)
}

/** Runs the operator's command, and retries it if it exits without completing the change. */
async function ask(scene: Scene, { argv }: Change): Promise<void> {
  for (let attempt = 1; !scene.signal.aborted; attempt++) {
    const { cluster } = scene
    const { code, stderr } = await martillo(['state', ...argv, '--state', cluster.stateNodes, '--json'])
    if (code === 0) return
    scene.count('commandsRepeated')
    scene.note(`  ${argv[0]} ended with ${code}: ${stderr.slice(-300).trim()}`)
    if (attempt === attemptsMax) {
      scene.missed.push(`${argv.join(' ')} ended with ${code}: ${stderr.slice(-300)}`)
      return
    }
  }
}

/** Picks the leader, the joining or leaving node, or another node at random. */
async function victimOf(scene: Scene, { node }: Change): Promise<readonly [who: string, Station]> {
  const { cluster, random } = scene
  const leader = await cluster.untilLed()
  const others = cluster.nodes.filter((other) => other !== leader && other !== node && other.isRunning)
  const chances = [['leader', leader] as const, ['changing', node] as const]
  const other = others[random.below(Math.max(1, others.length))]
  const [who, victim] = (other === undefined ? chances : [...chances, ['other', other] as const])[
    random.below(other === undefined ? 2 : 3)
  ] as (typeof chances)[number]
  return victim === leader ? ['leader', leader] : [who, victim]
}

/** Kills and restarts one node. `isSafe` means that bidding must continue without it. */
async function killOne(scene: Scene, change: Change, at: string, isSafe: boolean): Promise<void> {
  const [who, victim] = await victimOf(scene, change)
  await countBefore(scene, victim)
  await keepOpen(scene)
  scene.note(`  ${at}: kill -9 of ${victim.name} (${who})`)
  const fromMs = Date.now()
  const sinceMs = performance.now()
  await victim.kill()
  scene.count('kills')
  scene.count(`kills_${who}`)
  scene.count(`kills_${at}`)
  if (isSafe) {
    const gapMs = await untilAnyBids(scene, sinceMs, 'killToNextBid')
    if (who === 'leader') groupOutage(scene, 'no leader', fromMs, gapMs)
  } else await pause(scene.random.unit() * awayMsMost)
  await victim.start()
  if (!isSafe) await untilAnyBids(scene, performance.now(), 'startToNextBid')
}

/** Makes a change, with a kill at each of its steps. */
async function changed(scene: Scene, change: Change): Promise<void> {
  const { cluster, random, note } = scene
  note(change.argv.join(' '))
  const id = numberOf(change.node)
  const before = await votersOf(scene)
  const isSafe = Math.min(before.length, change.voters.length) >= safeVoters
  const isLeaving = !change.voters.includes(id)
  const beganMs = performance.now()
  let isDone = false
  const done = ask(scene, change).then(() => {
    isDone = true
  })
  const roleIs = async (...roles: readonly Role[]): Promise<boolean> => {
    const members = await membersOf(scene)
    return isDone || (members !== undefined && roles.includes(members.get(id)))
  }
  // The command takes a moment to start, so that the first kill hits it in progress.
  await pause(random.unit() * 1_000)
  await killOne(scene, change, 'asked', isSafe)
  if (!isLeaving) {
    await until('the node learns', () => roleIs('learner', 'voter'), 150_000)
    await killOne(scene, change, 'learning', isSafe)
  }
  await until('the change is made', () => roleIs(isLeaving ? undefined : 'voter'), 150_000)
  await killOne(scene, change, 'made', isSafe)
  await done
  scene.gap('change', performance.now() - beganMs)
  const wanted = [...change.voters].sort((a, b) => a - b).join()
  await until(`the voters are ${wanted}`, async () => {
    const members = await membersOf(scene)
    const voters = [...(members ?? [])].filter(([, role]) => role === 'voter').map(([nodeId]) => nodeId)
    return voters.sort((a, b) => a - b).join() === wanted
  })
  scene.count('changes')
  for (const node of cluster.nodes)
    if (change.voters.includes(numberOf(node))) await cluster.untilCaughtUp(node)
  await keepOpen(scene)
  await untilAnyBids(scene, performance.now(), 'changeToNextBid')
}

async function newNode(scene: Scene): Promise<Station> {
  const node = await scene.cluster.newNode(scene.cluster.nextNodeId)
  await node.start()
  return node
}

const memberText = (node: Station): string => `${numberOf(node)}=${node.address}:${node.port}`

export async function joins(scene: Scene): Promise<Station> {
  const before = await votersOf(scene)
  const node = await newNode(scene)
  await changed(scene, { argv: ['join', memberText(node)], node, voters: [...before, numberOf(node)] })
  return node
}

export async function leaves(scene: Scene, node: Station): Promise<void> {
  const id = numberOf(node)
  const voters = (await votersOf(scene)).filter((nodeId) => nodeId !== id)
  await changed(scene, { argv: ['leave', String(id)], node, voters })
  await goes(scene, node)
}

export async function replaces(scene: Scene, old: Station): Promise<Station> {
  const id = numberOf(old)
  const rest = (await votersOf(scene)).filter((nodeId) => nodeId !== id)
  const node = await newNode(scene)
  const argv = ['replace', String(id), memberText(node)]
  await changed(scene, { argv, node, voters: [...rest, numberOf(node)] })
  await goes(scene, old)
  return node
}

/** Shuts down a node that has left the cluster. */
async function goes(scene: Scene, node: Station): Promise<void> {
  await countBefore(scene, node)
  await scene.cluster.removeNode(node)
}

/**
 * A learner goes silent while one of three voters is down. It must not be promoted, or only two of four
 * voters would be left. It is killed while catching up, because a disconnected node would not become a
 * learner at all.
 */
export async function silentLearner(scene: Scene): Promise<Station> {
  const { cluster, random, note } = scene
  const before = await votersOf(scene)
  const node = await newNode(scene)
  const id = numberOf(node)
  const change = { argv: ['join', memberText(node)], node, voters: [...before, id] }
  note(`${change.argv.join(' ')}, and the node falls silent`)
  const done = ask(scene, change)
  await until('the node learns', async () => (await membersOf(scene))?.has(id) === true)
  await pause(random.unit() * 30)
  await node.kill()
  scene.count('kills')
  await pause(1_500)
  if ((await membersOf(scene))?.get(id) === 'learner') {
    const leader = await cluster.untilLed()
    const voter = cluster.nodes.find((other) => other !== leader && other !== node) as Station
    await voter.kill()
    scene.count('silentLearners')
    const endMs = performance.now() + silentMs
    while (performance.now() < endMs) {
      await untilAnyBids(scene, performance.now(), 'silentLearnerToNextBid')
      await pause(100)
    }
    const role = (await membersOf(scene))?.get(id)
    if (role === 'voter') scene.missed.push(`${node.name} was made a voter while it was silent`)
    await voter.start()
  } else scene.count('learnersPromotedBefore')
  await node.start()
  await done
  await until('it votes', async () => (await membersOf(scene))?.get(id) === 'voter')
  for (const other of cluster.nodes) await cluster.untilCaughtUp(other)
  scene.count('changes')
  return node
}

function drawn(scene: Scene): Station {
  const { nodes } = scene.cluster
  return nodes[scene.random.below(nodes.length)] as Station
}

/**
 * Grows from one node to three to five, replaces one, and shrinks to a single node other than the founder.
 */
async function thereAndBack(scene: Scene): Promise<void> {
  await joins(scene)
  await joins(scene)
  await silentLearner(scene)
  await joins(scene)
  await replaces(scene, drawn(scene))
  await leaves(scene, drawn(scene))
  await leaves(scene, drawn(scene))
  await replaces(scene, drawn(scene))
  await leaves(scene, drawn(scene))
  await leaves(scene, drawn(scene))
}

/**
 * For the mixed drill: a node joins, is replaced, and its replacement leaves. The original nodes stay,
 * because the servers know their addresses.
 */
export const comeAndGo: Fault = async (scene) => {
  await wave(scene)
  const joined = await joins(scene)
  const next = await replaces(scene, joined)
  await leaves(scene, next)
}

export const grow: Drill = {
  name: 'grow',
  description:
    'from one node to three to five and back under load, with a kill -9 at every step of every change',
  async run(options) {
    const endMs = performance.now() + (options.minutes ?? 0) * 60_000
    const { runs = 1 } = options
    const stage = {
      name: 'grow',
      nodes: 1,
      mustBeZero: ['snapshots_sent_compacted'],
      auctions: { count: 40, fromMs: 3_600_000, toMs: 3_600_001 },
    }
    return await play(stage, options, async (scene) => {
      for (let run = 0; (run < runs || performance.now() < endMs) && !scene.signal.aborted; run++) {
        await thereAndBack(scene)
        scene.note(`round ${run + 1}: ${scene.load.acknowledged} bids acknowledged`)
      }
      await scene.load.closeAll()
    })
  },
}
