/** Decides who shares a live read and how urgent it is, from its operation's declaration. Source: docs/internals/spec.md FRESH3. */
import type { Liveness, Operation } from '../../../protocol/operations/operation.ts'
import { hasRole, type Identity } from '../auth/auth.ts'
import type { LaneName } from './run-queue.ts'

export type Audience = 'staff' | 'public' | 'account'

export interface ReadPlan {
  readonly audience: Audience
  readonly lane: LaneName
  /** Absent if the read runs without a token. */
  readonly identity: Identity | undefined
  /** All operators share the read, which runs with the identity of the first. */
  readonly isForOperators?: boolean
}

export function findAudience(identity: Identity | undefined): Audience {
  if (identity === undefined) return 'public'
  return identity.roles.some((role) => role !== 'bidder') ? 'staff' : 'account'
}

function chooseLane({ pollMs, urgency }: Liveness, audience: Audience): LaneName {
  if (pollMs !== undefined) return 'polled'
  if (urgency === 'low') return audience === 'staff' ? 'staffLists' : 'lists'
  return audience
}

export function planRead(path: string, { live = {} }: Operation, caller: Identity | undefined): ReadPlan {
  const { ownWith, sharedBy = [] } = live
  const isOwn = ownWith !== undefined && new URLSearchParams(path.split('?')[1]).has(ownWith)
  const isForGuests = !isOwn && sharedBy.includes('guests') && findAudience(caller) !== 'staff'
  const isForOperators =
    !isOwn && sharedBy.includes('operators') && hasRole(caller, 'operator') && caller?.link === undefined

  const identity = isForGuests ? undefined : caller
  const audience = findAudience(identity)
  return { audience, lane: chooseLane(live, audience), identity, isForOperators }
}
