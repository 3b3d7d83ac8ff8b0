/**
 * The kinds of all frames sent between Martillo's processes.
 *
 * A released number keeps its meaning forever, and 0 is never used. Frames of an unknown kind come from a
 * newer version and are skipped.
 *
 * Source: docs/internals/spec.md COMPAT6.
 */

export const frameKinds = {
  /** The first frame of each side. */
  greeting: 1,
  /** The reason for refusing a connection. It is the last frame on that connection. */
  refusal: 2,
  /** A sign of life, sent when nothing else was. */
  ping: 3,
  /** From a server to a monitor: announces a planned stop. */
  farewell: 4,
  /** The dialler's proof of the cluster secret. */
  proof: 5,
  /** The sender's identity, with a proof of the secret. */
  hello: 6,

  raft: 16,
  snapshotBegin: 17,
  snapshotChunk: 18,
  snapshotEnd: 19,
  /** From the receiver: chunks up to here are stored, more may come. */
  snapshotCredit: 20,
  /** From the receiver: all is stored and checked. */
  snapshotDone: 21,
  /** From either side. */
  snapshotAbort: 22,
  /** The sender's state hash for a group at an index. */
  stateHash: 23,
  /** Confirms that the sender has durably recorded the receiver's incarnation. */
  acquainted: 24,
  /** The sender's clocks and its view of cluster time. */
  clocks: 25,
  /** From the snapshot's sender: asks which data the receiver already has. The sender waits for the response. */
  snapshotQuestion: 26,
  snapshotAnswer: 27,
  /** From a leader: its members need the log of a group after this index. */
  logNeeded: 28,
  /** A node's signature of a checkpoint of a group's ledger. */
  cosignature: 29,
  /** The sender cannot get past an entry of a group's log. */
  failureReport: 30,

  /** From the state node, first on a link: the groups of this cluster. */
  linkWelcome: 32,
  linkRequest: 33,
  linkReply: 34,
  linkFeed: 35,
  linkGap: 36,
  /** Who leads a group, as the state node knows it. */
  linkLeader: 37,
  /** Between nodes: a link request that is passed on, and its reply. */
  peerCall: 38,
  peerResponse: 39,

  /** From a server to a monitor: a sign of life, with the server's load. */
  heartbeat: 48,
} as const

export type FrameKind = (typeof frameKinds)[keyof typeof frameKinds]

const known: ReadonlySet<number> = new Set(Object.values(frameKinds))

export const isKnownKind = (kind: number): boolean => known.has(kind)
