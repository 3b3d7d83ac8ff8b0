/**
 * Carries out a transfer, one leg in each step of an intent.
 *
 *   post leg 0 ──► post leg 1 ──► … ──► done
 *                     │ refused or abandoned
 *                     ▼
 *                  undo the posted legs, last first ──► undo each set-off that has lost its money ──► done
 *
 * A set-off draws all its credit before it pays anything, so money that is not there never pays a debt.
 * Source: docs/internals/spec.md CUSTOMER4 to CUSTOMER6, CUSTOMER10.
 */

import type { AuctionId, SubjectId } from '../../../../protocol/ids.ts'
import { type Cluster, ClusterError, type Command } from '../../../../state-cluster/index.ts'
import type { IntentJob, Intents } from '../../intents.ts'
import { findUncoveredSetOff } from './origins.ts'

type PostLeg = Extract<Command, { readonly type: 'post_leg' }>
type UndoLeg = Extract<Command, { readonly type: 'undo_leg' }>
type UndoPayment = Extract<Command, { readonly type: 'undo_payment' }>

export type Leg = Pick<
  PostLeg,
  'bookId' | 'personId' | 'side' | 'direction' | 'amount' | 'balance' | 'origin' | 'isSilent'
>
export type Tender = Pick<PostLeg, 'method' | 'reference' | 'received'>

export interface Transfer {
  readonly transferId: string
  readonly personId: SubjectId
  readonly by: SubjectId
  readonly amount: number
  /** Recognises another request with the same idempotency key. */
  readonly digest: string
  readonly tender: Tender
  /** The legs that are still to be posted. */
  readonly waiting: readonly Leg[]
  readonly posted: readonly Pick<UndoLeg, 'bookId' | 'leg'>[]
  /** Present once the posted legs are to be undone. */
  readonly undoing?: Pick<UndoLeg, 'cause' | 'reason'>
  /** Takes back a payment in one sale, as the first step. */
  readonly takeBack?: UndoPayment | undefined
  /** The set-off to which `posted` belongs, once the transfer's own legs are undone. */
  readonly recalledId?: string
  /** The transfer brings money back to this provider's payment, so that it can be refunded. */
  readonly refunds?: { readonly bookId: string; readonly paymentId: string }
  readonly refusal?: 'balance_changed' | 'limit_exceeded' | 'state_changed'
}

const recalling = { cause: 'mistake', reason: 'The money that it used was taken back' } as const

/** A transfer without legs of its own. It undoes the customer's set-offs whose money is gone, after `takeBack` if there is one. */
export const planRecall = (personId: SubjectId, by: SubjectId, takeBack?: UndoPayment): Transfer => ({
  transferId: '',
  personId,
  by,
  amount: 0,
  digest: '',
  tender: { method: 'set_off' },
  waiting: [],
  posted: [],
  undoing: recalling,
  takeBack,
})

async function send(cluster: Cluster, command: PostLeg | UndoLeg): Promise<boolean> {
  const reply = await cluster.propose(cluster.groupOf(command.bookId as AuctionId), command)
  if (reply.ok || ['balance_changed', 'limit_exceeded', 'sale_not_found'].includes(reply.code))
    return reply.ok
  // The book has not decided, as during an incident, so the step is retried.
  throw new ClusterError('unknown', `${command.type} must wait: ${reply.code}`)
}

async function advance(cluster: Cluster, transfer: Transfer): Promise<Transfer> {
  const { by, posted, recalledId, takeBack, tender, undoing, waiting } = transfer
  const transferId = recalledId ?? transfer.transferId
  const next = waiting[0]
  const last = posted.at(-1)
  if (takeBack !== undefined) {
    await cluster.propose(cluster.groupOf(takeBack.bookId as AuctionId), takeBack)
    return { ...transfer, takeBack: undefined }
  }
  if (undoing !== undefined && last !== undefined) {
    const isUndone = await send(cluster, { type: 'undo_leg', transferId, by, ...last, ...undoing })
    return isUndone
      ? { ...transfer, posted: posted.slice(0, -1) }
      : { ...transfer, posted: [], refusal: 'limit_exceeded' }
  }
  if (next === undefined) return transfer
  const leg = posted.length
  if (await send(cluster, { type: 'post_leg', transferId, leg, by, ...next, ...tender }))
    return { ...transfer, waiting: waiting.slice(1), posted: [...posted, { bookId: next.bookId, leg }] }
  return {
    ...transfer,
    waiting: [],
    undoing: { cause: 'mistake', reason: 'The balance changed' },
    refusal: 'balance_changed',
  }
}

async function stepTransfer(
  cluster: Cluster,
  transfer: Transfer,
): Promise<{ state: Transfer; isDone: boolean }> {
  const state = await advance(cluster, transfer)
  if (state.undoing === undefined) return { state, isDone: state.waiting.length === 0 }
  if (state.posted.length > 0) return { state, isDone: false }
  const uncovered =
    state.refusal === 'limit_exceeded' ? undefined : await findUncoveredSetOff(cluster, state.personId)
  if (uncovered === undefined) return { state, isDone: true }
  const { legs: posted, transferId: recalledId } = uncovered
  return { state: { ...state, recalledId, posted, undoing: recalling }, isDone: false }
}

/** Turns a transfer around. Its next leg is undone too, because that may have been posted without being recorded. */
export function abandonTransfer(
  transfer: Transfer,
  by: SubjectId,
  undoing: NonNullable<Transfer['undoing']>,
): { state: Transfer; isDone: false } {
  const { posted, waiting } = transfer
  if (transfer.undoing !== undefined) return { state: { ...transfer, takeBack: undefined }, isDone: false }
  const inDoubt = waiting.slice(0, 1).map(({ bookId }) => ({ bookId, leg: posted.length }))
  const state = { ...transfer, by, waiting: [], posted: [...posted, ...inDoubt], undoing }
  return { state: { ...state, refusal: 'state_changed' }, isDone: false }
}

export const defineTransfers = (context: {
  readonly cluster: Cluster
  readonly intents: Intents
}): IntentJob<Transfer> =>
  context.intents.define<Transfer>('transfer', {
    step: (state) => stepTransfer(context.cluster, state),
    abandon: (state, by) =>
      abandonTransfer(state, by, { cause: 'mistake', reason: 'It could not be finished' }),
    concerns: ({ personId }) => ({ personId }),
  })
