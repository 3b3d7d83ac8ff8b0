/**
 * Acts of people on the house and its auctions.
 *
 * The stream of the house keeps who did what, and why.
 *
 * Leaves the acts themselves to the commands, which publish one each time they are carried out.
 *
 * Invariant: a refused command, and the repeat of a request, leave no act.
 * Source: docs/reference/spec.md STREAM3.
 */

import {
  added,
  count,
  id,
  optional,
  record,
  text,
  type ValueOf,
  type VariantOf,
  variant,
  word,
} from '../../../../lib/wire/codec.ts'
import type { RequestId, SubjectId } from '../../../../protocol/ids.ts'
import type { ApplyContext } from '../../domain.ts'

/** Characters of a reason, at the most. */
export const reasonLengthMax = 500

/** Why it was done, in the words of who did it. */
export const reason = added(text(reasonLengthMax))

export const actFields = {
  /** What was done: the type of its command, or of what happened outside the log. */
  act: text(64),
  /** What it was done to: an auction, a subject, a node. */
  object: optional(text(128)),
  /** Absent: the house itself. */
  actor: optional(id<SubjectId>()),
  role: word({ operator: 1, seller: 2, house: 3 }),
  /** The id of its request. */
  request: optional(id<RequestId>()),
  reason: optional(text(reasonLengthMax)),
}

const actFacts = record('act', actFields)
export type ActFacts = ValueOf<typeof actFacts>

/** Who sends a command that has no subject of its own. */
export const sender = record('sender', {
  subject: id<SubjectId>(),
  request: optional(id<RequestId>()),
  reason: optional(text(reasonLengthMax)),
})
export type Sender = ValueOf<typeof sender>

export const actDone = variant('act_done', 16, { atMs: count, ...actFields })

declare module '../../domain.ts' {
  interface OperatorEventTypes {
    readonly act_done: VariantOf<typeof actDone>
  }
}

export function publishAct(context: ApplyContext, act: ActFacts): void {
  context.publish({ type: 'act_done', atMs: context.atMs, ...act })
}

/**
 * An act of an operator, by a command without a subject of its own. A change of the whole house goes to every group, and
 * names its sender in the first one alone: without it there is no act.
 */
export function publishOperatorAct(
  context: ApplyContext,
  act: Pick<ActFacts, 'act' | 'object'>,
  by: Sender | undefined,
): void {
  if (by === undefined) return
  const { subject: actor, ...rest } = by
  publishAct(context, { ...act, role: 'operator', actor, ...rest })
}

/** The creation of an auction or a sale, whose sender is its seller. An act only since the ledger. */
export function publishCreation(
  context: ApplyContext,
  command: { readonly type: string; readonly subject: SubjectId; readonly requestId: RequestId },
  object: string,
): void {
  const { requestId: request, subject: actor, type: act } = command
  if (context.state.ledger.isOpen) publishAct(context, { act, object, actor, role: 'seller', request })
}
