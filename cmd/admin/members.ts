/**
 * The subcommands of `martillo state` that manage membership: members, join, leave, replace and rebuild.
 *
 * This file parses the arguments and connects, and `MembershipClient` makes the changes. Each subcommand can
 * be run again, and continues where the last run stopped.
 *
 * Source: docs/internals/spec.md MEMBER1 to MEMBER4, REBUILD1.
 */
import { randomBytes } from 'node:crypto'
import { hostname, userInfo } from 'node:os'
import {
  addressOf,
  createTiming,
  roleSection,
  secretSection,
  stateNodesOf,
  stateNodesSection,
  tcpOptionsOf,
  tlsSection,
} from '../../deployment/process/settings.ts'
import { sleep, systemClock } from '../../lib/runtime/clock.ts'
import { ConfigError, type LoadedConfig } from '../../lib/runtime/config.ts'
import { tcpDial } from '../../lib/wire/tcp.ts'
import { idLengthMax, type SubjectId } from '../../protocol/ids.ts'
import { listClusterLines } from '../../protocol/operating/cluster-picture.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import {
  connectCluster,
  type MembersByGroup,
  MembershipClient,
  MembershipError,
  type NewMember,
  type RemoteCluster,
  readClusterView,
  reasonLengthMax,
} from '../../state-cluster/index.ts'
import { memberOf } from '../state.ts'

export const memberSections = {
  process: roleSection,
  link: stateNodesSection,
  secret: secretSection,
  tls: tlsSection,
}

export type MemberVerb =
  | { readonly verb: 'members' }
  /** `member`: `4=host:port`. */
  | { readonly verb: 'join'; readonly member: string }
  | { readonly verb: 'leave'; readonly nodeId: string }
  | { readonly verb: 'replace'; readonly nodeId: string; readonly member: string }
  /** `at` is the node's `host:port`, needed if it is no longer a member. */
  | {
      readonly verb: 'rebuild'
      readonly nodeId: string
      readonly dataDir: string
      readonly at: string | undefined
    }

/** The identity that the TLS certificate of a membership command must grant. */
const toolPrincipal = 'tool:members'

/**
 * A starting or stopping node refuses connections briefly. A longer refusal needs the operator's attention.
 */
const refusedMsMax = 2_000
/** By then the command is connected to every running node. */
const stallCheckAfterMs = 2_000

/** Rejects with ConfigError or ClusterError. */
export async function connectAsTool(config: LoadedConfig<typeof memberSections>): Promise<RemoteCluster> {
  return await connectCluster({
    nodes: stateNodesOf(config.link),
    dial: tcpDial(await tcpOptionsOf(config)),
    timing: createTiming(systemClock, config.process),
    instance: `members.${randomBytes(4).toString('hex')}`,
    principal: toolPrincipal,
    limits: { refusedMsMax },
  })
}

/** Resolves with the members and the cluster after the change. Rejects with MembershipError, ConfigError or ClusterError. */
export async function runMemberVerb(
  verb: MemberVerb,
  config: LoadedConfig<typeof memberSections>,
  { reason, say }: { readonly reason?: string | undefined; readonly say: (text: string) => void },
): Promise<{ readonly groups: MembersByGroup; readonly view: ClusterView | undefined }> {
  if (reason !== undefined && reason.length > reasonLengthMax)
    throw new ConfigError([`--reason must be at most ${reasonLengthMax} characters`])
  const timing = createTiming(systemClock, config.process)
  const cluster = await connectAsTool(config)
  const by = { subject: personHere(), ...(reason !== undefined && { reason }) }
  const client = new MembershipClient({ cluster, timing, say, by })
  try {
    if (verb.verb === 'join') await client.join(newMember(verb.member))
    // Promoting the new node also removes the old one, unless the new node was already a member.
    if (verb.verb === 'replace') {
      await client.join({ ...newMember(verb.member), replaces: nodeIdOf(verb.nodeId) })
    }
    if (verb.verb === 'leave' || verb.verb === 'replace') await client.leave(nodeIdOf(verb.nodeId))
    if (verb.verb === 'rebuild') await rebuild(client, verb, say)
    const groups = await listUnlessStalled(client, cluster).catch(async (error: unknown) => {
      // Without a leader, the operator needs most of all to know which nodes are missing.
      const view = await readClusterView(cluster, systemClock.nowMs())
      if (view !== undefined) say(listClusterLines(view).join('\n'))
      throw error
    })
    return { groups, view: await readClusterView(cluster, systemClock.nowMs()) }
  } finally {
    await cluster.close()
  }
}

/** A stalled leader never lists its members, so waiting for it would only delay the news. */
async function listUnlessStalled(client: MembershipClient, cluster: RemoteCluster): Promise<MembersByGroup> {
  const listed = new AbortController()
  const listing = client.members().finally(() => listed.abort())

  async function watchForStall(): Promise<MembersByGroup> {
    await sleep(systemClock, stallCheckAfterMs, listed.signal)
    const view = listed.signal.aborted ? undefined : await readClusterView(cluster, systemClock.nowMs())
    if (view?.nodes.some(({ isStalled, status }) => isStalled && status === 'leader'))
      throw new MembershipError('the leader cannot apply an entry: run martillo state set-aside')
    return await listing
  }
  return await Promise.race([listing, watchForStall()])
}

/** The actor for audit events: `user@machine`, as a valid id. */
function personHere(): SubjectId {
  const name = `${nameOfUser()}@${hostname()}`
  return name.replaceAll(/[^A-Za-z0-9._:@-]/g, '_').slice(0, idLengthMax) as SubjectId
}

/** In a container a user may have no name. */
function nameOfUser(): string {
  try {
    return userInfo().username
  } catch {
    return 'operator'
  }
}

async function rebuild(
  client: MembershipClient,
  { nodeId, dataDir, at }: Extract<MemberVerb, { verb: 'rebuild' }>,
  say: (text: string) => void,
): Promise<void> {
  const address = at === undefined ? undefined : addressOf(at)
  if (at !== undefined && address === undefined) throw new ConfigError([`--at must be host:port, not ${at}`])
  const aside = await client.rebuild({ nodeId: nodeIdOf(nodeId), dataDir, ...(address && { address }) })
  if (aside !== undefined)
    say(`the node's previous data was moved to ${aside}: delete it once the node is healthy`)
  say(`start node ${nodeId} again with its usual options: it votes once it has caught up`)
}

function newMember(text: string): NewMember {
  const member = memberOf(text)
  if (member === undefined) throw new ConfigError([`a member must be number=host:port, not ${text}`])
  const [nodeId, address] = member
  return { nodeId, address }
}

function nodeIdOf(text: string): number {
  if (!/^[1-9]\d{0,9}$/.test(text))
    throw new ConfigError([`a node id must be a positive integer, not ${text}`])
  return Number(text)
}
