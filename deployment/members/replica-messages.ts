/** The messages between a member's main process and its replica process. */
import type { LogFacts } from '../../lib/runtime/logger.ts'
import type { StartProgress, StateNodeOptions } from '../../state-cluster/index.ts'
import type { KnownMember } from './member.ts'
import { type MemberFile, nameMembersIn } from './member-file.ts'

export interface ReplicaSettings {
  readonly dataDir: string
  readonly address: string
  readonly hints: readonly string[]
  /** Random for each start of the member. */
  readonly run: string
  readonly timeoutScale: number
  readonly acceptClock: boolean
  readonly opensLedger: boolean
  /** The value of `HOLD_MARTILLO_UPGRADE`. */
  readonly hold?: string | undefined
}

export interface Failure {
  readonly code: string
  readonly message: string
}

export function describeFailure(error: unknown): Failure {
  const { code, message = String(error) } = Object(error)
  return { code: typeof code === 'string' ? code : 'failed', message: nameMembersIn(message) }
}

export type Traced = Parameters<NonNullable<StateNodeOptions['onTraces']>>

/** The server takes requests. `url` is where clients reach this member alone, if they can. */
export interface Serving {
  readonly url: string | undefined
}

export type ToReplica =
  | { readonly type: 'start'; readonly settings: ReplicaSettings }
  /** The response to a pulse. */
  | { readonly type: 'alive'; readonly serving: Serving | undefined }
  | { readonly type: 'response'; readonly id: number; readonly outcome: Uint8Array | Failure }
  | { readonly type: 'stop' }

export type FromReplica =
  | { readonly type: 'started' }
  | { readonly type: 'failed'; readonly failure: Failure }
  | { readonly type: 'members'; readonly file: MemberFile; readonly members: readonly KnownMember[] }
  | { readonly type: 'pulse'; readonly isActing: boolean; readonly atMs: number }
  | {
      readonly type: 'call'
      readonly id: number
      readonly handler: string
      readonly body: Uint8Array
      readonly from: string
    }
  | {
      readonly type: 'log'
      readonly level: 'debug' | 'info' | 'warn' | 'error'
      readonly event: string
      readonly facts: LogFacts
    }
  | { readonly type: 'progress'; readonly progress: StartProgress }
  | { readonly type: 'traces'; readonly traced: Traced }
