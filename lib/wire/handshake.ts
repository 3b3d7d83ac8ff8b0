/**
 * The handshake: what each side says of itself, and the reasons to refuse the other.
 *
 *     greeting: [magic, versionMin, version, nonce, has a secret]
 *     hello:    [role, clusterId, nodeId, instance, settingsHash, incarnation, serverId, principal, memberAsOf, features]
 *     refusal:  [code, reason]
 *
 * greeting.ts has their order. Magic and versions keep the first places in every version, so that a later one can be
 * refused in words; what a later one adds after the fields known here is skipped. Invariant: no other frame is read
 * before the other side's hello was accepted. Source: docs/reference/spec.md PEER1 to PEER5, COMPAT6.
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
import { nonceBytes } from './proof.ts'
import { malformed, packed, packTuple, understood, unpacked, unpackTuple } from './tuples.ts'

const magic = 'martillo'
/** The newest form of everything in this folder and in link/, and the oldest that is still spoken. */
export const transportVersion = 5
export const transportVersionMin = 5
/** No frame of the handshake is longer, in bytes: a node may name an index for each of 1,024 groups. */
export const helloBytesMax = 16 * 1024

/**
 * Dialled from: `peer`, a node that sends raft messages; `link`, a client of the cluster; `heartbeat`, a server that a
 * monitor watches. Dialled to: `node` and `monitor`.
 */
export type Role = 'peer' | 'link' | 'node' | 'heartbeat' | 'monitor'

const role: Codec<Role> = word<Role>({ peer: 1, link: 2, node: 3, heartbeat: 4, monitor: 5 })

/** The roles of state nodes; the others have neither a node id nor settings of the cluster. */
const isNode = (role: Role): boolean => role === 'peer' || role === 'node'

/** The first frame of a side. */
export interface GreetingBody {
  readonly hasSecret: boolean
}

export interface Hello {
  readonly role: Role
  /** As cluster-id.ts says. Empty where it is not known: on a new link client, on a server that sends heartbeats, on a monitor. */
  readonly clusterId: string
  /** ≥ 1; 0 on what is no state node. */
  readonly nodeId: number
  /** Chosen at random by each start of a process: it distinguishes a restart from a second process with the same id. */
  readonly instance: string
  /** Hash of the settings that all nodes must share (`settingsHash`); empty on what is no state node. */
  readonly settingsHash: string
  /** Of the node's data folder; absent on what is no state node. */
  readonly incarnation?: string
  /** Of the server that sends heartbeats; absent in every other role. */
  readonly serverId?: string
  /** Of a link client or a monitor: `server:NAME`, `monitor:NAME` or `tool:NAME`. */
  readonly principal?: string
  /**
   * By group: the index of the applied entry as of which the node's own record has this folder as a member, or 0.
   * Absent on what is no state node.
   */
  readonly memberAsOf?: readonly number[]
  /** Numbers of the features that the build knows, of state nodes and link clients. Absent: none. */
  readonly features?: readonly number[]
}

/** Who a side says it is, as certificates name it: `state:1`, `server:NAME`, `monitor:NAME`, `tool:NAME`. */
export function principalOf({ role, nodeId, serverId = '', principal = '' }: Hello): string {
  if (isNode(role)) return `state:${nodeId}`
  return role === 'heartbeat' ? `server:${serverId}` : principal
}

/** What the principal of these roles begins with. */
const principalKinds: Readonly<Partial<Record<Role, RegExp>>> = {
  link: /^(server|monitor|tool):/,
  monitor: /^monitor:/,
}

/** A hello of this version for a role that is no state node's; `known` has what else is known. */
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
  /** Another data folder than the members' record names. */
  | 'wrong_incarnation'
  /** So it seems, but the record may be older than what the log says. */
  | 'not_replayed'
  /** An older state of the folder than one that has made promises. */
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

/** The other side's greeting, or the refusal where this version cannot read it. Throws `malformed`. */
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

/** What to expect of the other side beyond one's own hello. */
export interface Expected {
  readonly roles: readonly Role[]
  /** The node that was dialled, where it is known. */
  readonly nodeId?: number
}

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
