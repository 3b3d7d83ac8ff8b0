/**
 * The handshake's messages, and the checks that decide whether to refuse the other side.
 *
 *     greeting: [magic, versionMin, version, nonce, has a secret]
 *     hello:    [role, clusterId, nodeId, instance, settingsHash, incarnation, serverId, principal, memberAsOf, features,
 *                servesCalls, hold]
 *     refusal:  [code, reason]
 *
 * greeting.ts defines their order. The magic and the versions come first in every version, so that an
 * incompatible one can be refused with a clear message. Unknown trailing fields are skipped. No other frame
 * is read until the other side's hello has been accepted.
 *
 * Source: docs/internals/spec.md PEER1 to PEER5, COMPAT6.
 */
import { createHash } from 'node:crypto'
import { isSameCluster } from './cluster-id.ts'
import {
  added,
  any,
  bytes,
  type Codec,
  count,
  flag,
  integer,
  list,
  message,
  optional,
  text,
  word,
} from './codec.ts'
import { oldestPeer } from './oldest-peer.ts'
import { nonceBytes } from './proof.ts'
import { malformed, packed, packTuple, understood, unpacked, unpackTuple } from './tuples.ts'

const magic = 'martillo'
/** The newest and the oldest supported version of the protocols in this folder and in link/. */
export const transportVersion = 5
export const transportVersionMin = 5
/** The largest handshake frame. A node's hello may contain an index for each of 1,024 groups. */
export const helloBytesMax = 16 * 1024

/**
 * Dialling roles: `peer` (a node that sends Raft messages), `link` (a client of the cluster) and `heartbeat`
 * (a server that a monitor watches). Accepting roles: `node` and `monitor`.
 */
export type Role = 'peer' | 'link' | 'node' | 'heartbeat' | 'monitor'

const role: Codec<Role> = word<Role>({ peer: 1, link: 2, node: 3, heartbeat: 4, monitor: 5 })

/** Whether this is a state node's role. Other roles have no node id or cluster settings. */
const isNode = (role: Role): boolean => role === 'peer' || role === 'node'

/** The first frame that each side sends. */
export interface GreetingBody {
  readonly hasSecret: boolean
}

export interface Hello {
  readonly role: Role
  /** See cluster-id.ts. Empty if unknown: on a new link client, a heartbeat sender or a monitor. */
  readonly clusterId: string
  /** At least 1 for a state node, and 0 for any other process. */
  readonly nodeId: number
  /** Random for each run of a process. It distinguishes a restart from a second process with the same id. */
  readonly instance: string
  /** Hash of the settings that all nodes must share (`settingsHash`). Empty unless this is a state node. */
  readonly settingsHash: string
  /** The id of the node's data folder. Only state nodes have one. */
  readonly incarnation?: string
  /** The id of the server. Only present in the `heartbeat` role. */
  readonly serverId?: string
  /** The identity of a link client or a monitor: `server:NAME`, `monitor:NAME` or `tool:NAME`. */
  readonly principal?: string
  /**
   * For each group, the node's applied index if its own record lists this folder as a member, otherwise 0.
   * Only state nodes send it.
   */
  readonly memberAsOf?: readonly number[]
  /** The feature numbers that a state node's or link client's version knows. Absent means none. */
  readonly features?: readonly number[]
  /** Never sent. Release 0.13.0 decodes a flag in this place, so later fields must follow it. */
  readonly servesCalls?: boolean
  /** The release to which this process keeps the way back, which keeps the deployment's new features off. */
  readonly hold?: string
}

/** The identity that a side claims, as certificates name it: `state:1`, `server:NAME`, `monitor:NAME` or `tool:NAME`. */
export function principalOf({ role, nodeId, serverId = '', principal = '' }: Hello): string {
  if (isNode(role)) return `state:${nodeId}`
  return role === 'heartbeat' ? `server:${serverId}` : principal
}

/** The required prefix of the principal for each role. */
const principalKinds: Readonly<Partial<Record<Role, RegExp>>> = {
  link: /^(server|monitor|tool):/,
  monitor: /^monitor:/,
}

/** Builds a hello for a process that is not a state node. */
export function helloWithoutNode(role: Role, known: Pick<Hello, 'instance'> & Partial<Hello>): Hello {
  return {
    role,
    clusterId: '',
    nodeId: 0,
    settingsHash: '',
    ...known,
  }
}

type RefusalCode =
  | 'wrong_protocol'
  | 'wrong_version'
  | 'wrong_role'
  | 'wrong_cluster'
  | 'wrong_settings'
  | 'wrong_node'
  | 'duplicate_node_id'
  /** The node's data folder differs from the one in the membership record. */
  | 'wrong_incarnation'
  /** The folder seems to differ, but the record may be outdated because the log is still being replayed. */
  | 'not_replayed'
  /** The accepting side has reached its connection limit. */
  | 'too_many_connections'
  /** No proof of the cluster secret. */
  | 'wrong_secret'
  /** The certificate is for another role or name. */
  | 'wrong_certificate'
  /** Its build is too old for a feature that is switched on. */
  | 'feature_unknown'
  | 'stopping'

export interface Refusal {
  readonly code: RefusalCode
  /** For the log of both sides: what was expected and what was found. */
  readonly reason: string
}

const greeting = message('greeting', {
  magic: any,
  versionMin: integer(1),
  version: count,
  nonce: bytes(nonceBytes),
  hasSecret: flag,
})

export function encodeGreeting(nonce: Uint8Array, hasSecret: boolean): Uint8Array {
  return packTuple([magic, transportVersionMin, transportVersion, nonce, hasSecret])
}

/** Decodes the other side's greeting, or returns a refusal if it is incompatible. Throws `malformed`. */
export function decodeGreeting(body: Uint8Array): GreetingBody | Refusal {
  const values = unpackTuple(body)
  if (values[0] !== magic) return { code: 'wrong_protocol', reason: 'this is not a martillo node' }
  return understood(() => {
    const versionMin = integer(1).decode(values[1])
    const version = integer(versionMin).decode(values[2])
    if (versionMin > transportVersion || version < transportVersionMin) {
      return {
        code: 'wrong_version',
        reason: `speaks versions ${versionMin} to ${version}, here ${transportVersionMin} to ${transportVersion}: upgrade the older side`,
      }
    }
    const { hasSecret, nonce } = greeting.decode(values)
    if (nonce.length !== nonceBytes) throw malformed('greeting: a short nonce')
    return { hasSecret }
  })
}

const helloCodec: Codec<Hello> = message('hello', {
  role,
  clusterId: text(128),
  nodeId: count,
  instance: text(64),
  settingsHash: text(128),
  incarnation: optional(text(64)),
  serverId: optional(text(128)),
  principal: optional(text(160)),
  memberAsOf: optional(list(count)),
  features: added(list(count)),
  servesCalls: added(flag),
  hold: added(text(64)),
})

export function encodeHello(hello: Hello): Uint8Array {
  return packed(helloCodec, hello)
}

/** Throws `malformed`. */
export function decodeHello(body: Uint8Array): Hello {
  const hello = unpacked(helloCodec, body)
  const { principal = '', role, serverId } = hello
  const kind = principalKinds[role]
  if (kind === undefined ? principal !== '' : !kind.test(principal))
    throw malformed(`hello: no principal of a ${role}`)
  if (serverId !== undefined && role !== 'heartbeat') throw malformed(`hello: no server is a ${role}`)
  return hello
}

/** Requirements on the other side, in addition to those that follow from this side's own hello. */
export interface Expected {
  readonly roles: readonly Role[]
  /** The node that was dialled, where it is known. */
  readonly nodeId?: number
}

/** Heartbeats carry no features, but both of their ends also connect to the state nodes, and are judged there. */
function isTooOld(theirs: Hello, own: Hello): boolean {
  const knowsFeature = ({ features = [] }: Hello): boolean => features.includes(oldestPeer.feature)
  return knowsFeature(own) && !knowsFeature(theirs)
}

const describeTooOld = (theirs: Hello, own: Hello): string =>
  `${principalOf(theirs)} runs a release before ${oldestPeer.release}, which is too old for ${principalOf(own)}. ` +
  'Upgrade the cluster one release at a time. To skip releases, stop every process, and start them all with the new one'

/** Why `theirs` is refused, or `undefined`. */
export function judgeHello(own: Hello, theirs: Hello, expected: Expected): Refusal | undefined {
  if (!expected.roles.includes(theirs.role)) {
    return {
      code: 'wrong_role',
      reason: `a ${theirs.role} where ${expected.roles.join(' or ')} was expected`,
    }
  }
  const clusterKnown = own.clusterId !== '' && (theirs.clusterId !== '' || isNode(theirs.role))
  if (clusterKnown && !isSameCluster(own.clusterId, theirs.clusterId)) {
    return { code: 'wrong_cluster', reason: `cluster ${theirs.clusterId}, here it is ${own.clusterId}` }
  }
  if (isTooOld(theirs, own)) return { code: 'wrong_version', reason: describeTooOld(theirs, own) }
  if (!isNode(own.role) || !isNode(theirs.role)) return undefined
  if (theirs.nodeId === own.nodeId) {
    return { code: 'duplicate_node_id', reason: `node id ${own.nodeId} is used twice` }
  }
  if (expected.nodeId !== undefined && theirs.nodeId !== expected.nodeId) {
    return {
      code: 'wrong_node',
      reason: `node ${theirs.nodeId} answers where node ${expected.nodeId} should`,
    }
  }
  if (own.settingsHash !== theirs.settingsHash) {
    return {
      code: 'wrong_settings',
      reason: `cluster settings ${theirs.settingsHash}, here ${own.settingsHash}: all nodes need the same settings`,
    }
  }
  return undefined
}

const refusal = message('refusal', { code: text(64), reason: text(1024) })

export function encodeRefusal({ code, reason }: Refusal): Uint8Array {
  return packed(refusal, { code, reason })
}

/** Throws `malformed`. Codes of later versions come through as they are. */
export function decodeRefusal(body: Uint8Array): Refusal {
  return unpacked(refusal, body) as Refusal
}

/** SHA-256 in hex of the settings, whatever the order they are given in. */
export function settingsHash(settings: Readonly<Record<string, string | number | boolean>>): string {
  const ordered = Object.entries(settings).sort(([a], [b]) => (a < b ? -1 : 1))
  return createHash('sha256').update(JSON.stringify(ordered)).digest('hex')
}
