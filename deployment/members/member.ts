/**
 * What the parts of a member's main process know of the cluster: who the members are, how to call them, what they
 * share, and which of them runs the jobs that must run only once.
 *
 * Source: docs/internals/members.md.
 */

import type { Readable } from 'node:stream'
import type { z } from 'zod'
import type { RemoteCluster } from '../../state-cluster/index.ts'
import type { Condition } from './condition.ts'

/** One member, as this member last heard of it. */
export interface KnownMember {
  /** `member-1`, `member-2` and so on. It is also the id of the member's server and monitor, and is never reused. */
  readonly name: string
  readonly nodeId: number
  /** `host:port` of its member port. */
  readonly address: string
  /** Where clients reach this member alone. Absent until it has served once, and behind a balancer. */
  readonly url?: string
  /** The release that it ran when it last responded. */
  readonly version?: string
  /** Whether its member port responded to this member's last greeting. Always true for this member itself. */
  readonly isUp: boolean
  /** Whether its server takes requests, too. */
  readonly isServing: boolean
  /** Since when this member has had no response from it, or else since this member started. */
  readonly downSince?: number
  /** Something responds at its address, but does not know the members' key. */
  readonly hasOtherKey?: boolean
  /** What it last reported of itself. */
  readonly condition?: Condition
}

/** A named part of the shared record. Its value is JSON, and small: the whole record holds at most 256 KiB. */
export interface SharedPart<Value> {
  /** The value as last read, about half a second old at most while a leader is reachable. */
  readonly value: Value | undefined
  /** Reads the current value through the leader. Rejects with `ClusterError`. */
  read(): Promise<Value | undefined>
  /**
   * Resolves with the new value once it is durable on a majority. `edit` runs again if another member wrote first,
   * and `undefined` removes the part. Rejects with `ClusterError`, or with whatever `edit` throws.
   */
  change(edit: (value: Value | undefined) => Value | undefined): Promise<Value | undefined>
  /** Calls the listener after each change, on whichever member it was made. Returns a function that ends this. */
  follow(listener: (value: Value | undefined) => void): () => void
}

export interface CallOptions {
  /** Default: 10 seconds, times `timeoutScale`. */
  readonly timeoutMs?: number
  readonly signal?: AbortSignal
}

/** `from` is the name of the calling member. The caller gets a thrown error's message as a `CallError`. */
export type CallHandler = (body: Buffer, from: string) => Promise<Uint8Array>

export interface Member {
  readonly name: string
  readonly nodeId: number
  /** The link to the replicas of all members. */
  readonly cluster: RemoteCluster

  /** All members, including this one and any that do not vote yet. It needs no majority. */
  list(): readonly KnownMember[]
  /** Calls the listener whenever `list` changes. Returns a function that ends this. */
  onChange(listener: () => void): () => void

  /** Calls a handler in a member's main process. Bodies hold up to 64 MiB each way. Rejects with `CallError`. */
  call(to: string, handler: string, body: Uint8Array, options?: CallOptions): Promise<Buffer>
  handle(handler: string, respond: CallHandler): void
  /** Calls a handler in a member's replica process, whose response is a stream. Rejects with `CallError`. */
  callReplica(to: string, handler: string, body: Uint8Array, options?: CallOptions): Promise<Readable>

  share<Value>(name: string, schema: z.ZodType<Value>): SharedPart<Value>

  /** Whether this member's monitor holds the lease. Two members may both say so for a moment after one was frozen. */
  isActing(): boolean
  /**
   * Runs `job` whenever this member is acting, and aborts its signal when that ends. A job that fails or returns while
   * the member still acts is started again a second later. Returns a function that stops it and waits for it.
   */
  runWhileActing(name: string, job: (signal: AbortSignal) => Promise<void>): () => Promise<void>
}
