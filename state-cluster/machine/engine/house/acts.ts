/**
 * Audit events ("acts"): who did what, and why. They are stored in the `house` stream.
 *
 * A command publishes one each time it succeeds. Rejected commands and deduplicated retries publish none.
 *
 * Source: docs/internals/spec.md STREAM3.
 */

import {
  added,
  count,
  id,
  list,
  mark,
  number,
  optional,
  record,
  text,
  type ValueOf,
  type VariantOf,
  variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext } from '../../core/domain.ts'

/** The longest reason, in characters. */
export const reasonLengthMax = 500

/** The actor's stated reason. */
export const reason = added(text(reasonLengthMax))

export const actFields = {
  /** What was done: the type of its command, or of what happened outside the log. */
  act: text(64),
  /** What it was done to: an auction, a subject, a node. */
  object: optional(text(128)),
  /** Absent if the cluster itself acted. */
  actor: optional(id<SubjectId>()),
  role: word({ operator: 1, seller: 2, house: 3, auditor: 4, bookkeeper: 5, bidder: 6 }),
  /** The id of its request. */
  request: optional(id<RequestId>()),
  reason: optional(text(reasonLengthMax)),
  /** The sale or standalone auction, if `object` does not name it. This field and the later ones need `staff_jobs`. */
  home: added(id()),
  /** The buyer, consignor or member of staff concerned. */
  person: added(id<SubjectId>()),
  /** The names of the fields that were set, never their values; a person's new jobs; or a mark on orders and their lots' numbers. */
  fields: added(list(text(64), 64)),
  /** Minor units, basis points if the name contains `Rate`, or a setting's own unit. Never a reserve or a hidden bid. */
  amounts: added(list(record('amount', { name: text(64), before: optional(number), after: number }), 128)),
}

const actFacts = record('act', actFields)
export type ActFacts = ValueOf<typeof actFacts>

/** The sender of a command that has no `subject` field. */
export const sender = record('sender', {
  subject: id<SubjectId>(),
  request: optional(id<RequestId>()),
  reason: optional(text(reasonLengthMax)),
})
export type Sender = ValueOf<typeof sender>

export const actDone = variant('act_done', 16, { atMs: count, ...actFields })

declare module '../../core/domain.ts' {
  interface OperatorEventTypes {
    readonly act_done: VariantOf<typeof actDone>
  }
}

export function publishAct(context: ApplyContext, act: ActFacts): void {
  context.publish({ type: 'act_done', atMs: context.atMs, ...act })
}

/**
 * Publishes the audit event of an operator's command that has no `subject` field. A deployment-wide change
 * goes to every group, but only the first group gets `by`, so only that group publishes the event.
 */
export function publishOperatorAct(
  context: ApplyContext,
  act: Pick<ActFacts, 'act' | 'amounts' | 'fields' | 'object'>,
  by: Sender | undefined,
): void {
  if (by === undefined) return
  const { subject: actor, ...rest } = by
  publishAct(context, { ...act, role: 'operator', actor, ...rest })
}

/** Publishes the audit event for a seller's new auction or sale, if the ledger is open. */
export function publishCreation(
  context: ApplyContext,
  command: { readonly type: string; readonly subject: SubjectId; readonly requestId: RequestId },
  object: string,
  role: ActFacts['role'] = 'seller',
): void {
  const { requestId: request, subject: actor, type: act } = command
  if (context.state.ledger.isOpen) publishAct(context, { act, object, actor, role, request })
}

/** A later field of the commands that the server also sends by itself, with the rights of a book's seller. It needs `held_lots`. */
export const automatic = { isAutomatic: added(mark) }

interface StaffCommand {
  readonly type: string
  readonly subject: SubjectId
  readonly requestId: RequestId
  readonly operator: boolean
  readonly reason?: string
  readonly isAutomatic?: true
}

/** Who acted, unless the server did so by itself. */
export const findActor = ({ isAutomatic, subject }: StaffCommand): { readonly by?: SubjectId } =>
  isAutomatic ? {} : { by: subject }

/** A server adds the amounts to what staff do. An automatic step passes no dispatcher, so it gives its own `amounts`. */
export function publishStaffAct(
  context: ApplyContext,
  command: StaffCommand,
  object: string,
  amounts?: ActFacts['amounts'],
): void {
  const { isAutomatic, operator, reason, requestId: request, subject: actor, type: act } = command
  const sent: Pick<ActFacts, 'actor' | 'role'> = isAutomatic
    ? { role: 'house' }
    : { actor, role: operator ? 'operator' : 'seller' }
  const hasAmounts = isAutomatic && amounts !== undefined && context.state.group.has('lasting_holds')
  publishAct(context, {
    act,
    object,
    ...sent,
    request,
    ...(reason !== undefined && { reason }),
    ...(hasAmounts && { amounts }),
  })
}
