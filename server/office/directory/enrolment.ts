/**
 * Creates the records and paddles of people whom staff add.
 *
 * A record and its paddle can be in different Raft groups, so they take two commands. The record's id is derived from what
 * was asked, which lets a retry find the record and add the missing paddle.
 */

import { omit } from 'es-toolkit'
import pLimit from 'p-limit'
import { problems } from '../../../protocol/http/problems.ts'
import type { AuctionId, RequestId, ServerId, SubjectId } from '../../../protocol/ids.ts'
import type { Guest, GuestResult } from '../../../protocol/office/guests.ts'
import {
  foldWords,
  isStandIn,
  nameKey,
  orderedNameKey,
  phoneDigits,
  seatFields,
} from '../../../protocol/office/same-guest.ts'
import { findPracticeSale, formatPracticeGuestId } from '../../../protocol/sales/practice.ts'
import { type Cluster, type Reply, reads } from '../../../state-cluster/index.ts'
import { findStanding } from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import type { Tokens } from '../../engine/auth/auth.ts'
import { subjectOf } from '../../engine/auth/caller.ts'
import type { ServerConfig } from '../../engine/config.ts'
import type { Explained } from '../../engine/http/answers.ts'
import { propose } from '../../engine/http/call-parts.ts'
import { buyerIdOf, newRequestId } from '../../engine/http/derived-ids.ts'
import type { Directory } from './directory.ts'
import { buildUpdate, type ChangeBuyer, planUpdate, type UpdateOptions } from './guest-updates.ts'
import {
  type IdsOf,
  importConcurrency,
  needsApproval,
  planImport,
  refuseStep,
  type Step,
} from './import-plan.ts'
import { explainLinkRefusal, refuseLinking } from './link-rules.ts'

export interface EnrolmentContext {
  readonly cluster: Cluster
  readonly config: Pick<ServerConfig, 'serverId'>
  readonly tokens: Pick<Tokens, 'hashWithKey'>
}

/**
 * How many ids can be derived for one guest. An erased person's id stays taken, so importing that guest again
 * uses the next id.
 */
const idsPerGuest = 4

type SaveChange = (command: ChangeBuyer) => Promise<Reply>

const explain = ({ code, detail }: Explained): string => detail ?? problems[code].title

const buildGuestKey = ({ email, name, namesake = 0 }: Guest): readonly (string | number)[] => [
  orderedNameKey(name),
  email === undefined ? namesake : 0,
]

interface Origin {
  /** The practice sale to which the new people belong. */
  readonly rehearsalId?: string | undefined
  /** The caller is a seller whom the organisation did not invite as staff. */
  readonly isIndependent?: boolean
}

export class Enrolment {
  readonly #context: EnrolmentContext
  readonly #directory: Directory
  readonly #origin: Origin

  private constructor(context: EnrolmentContext, directory: Directory, origin: Origin) {
    this.#context = context
    this.#directory = directory
    this.#origin = origin
  }

  static async open(context: EnrolmentContext, directory: Directory): Promise<Enrolment> {
    const { caller, sale } = directory
    const isStaff = findStanding(caller) === 'house' || findStanding(caller, sale) === 'house'
    return new Enrolment(context, directory, {
      rehearsalId: findPracticeSale(sale?.id),
      isIndependent: !isStaff,
    })
  }

  /** Keyed, because ids are public and outlive an erasure: nobody must be able to test a name against one. */
  deriveId(purpose: string, content: unknown): SubjectId {
    const hash = this.#context.tokens.hashWithKey(JSON.stringify(['person', content]))
    const id = buyerIdOf(subjectOf(this.#directory.caller), purpose as RequestId, hash)
    const { rehearsalId } = this.#origin
    return rehearsalId === undefined ? id : formatPracticeGuestId(rehearsalId, id)
  }

  /** Registers a guest on behalf of staff. The record never expires, and its e-mail address counts as vouched for. */
  register(buyerId: SubjectId, guest: Guest): Promise<Reply> {
    const { cluster, config } = this.#context
    const { caller, isOperator } = this.#directory
    return propose(cluster, firstGroup(cluster), {
      type: 'register_buyer',
      subject: subjectOf(caller),
      requestId: newRequestId(),
      serverId: config.serverId as ServerId,
      buyerId,
      ...omit(guest, ['paddle', 'namesake', 'refusesTexts', 'sharesAddress', 'sharesPaddle', ...seatFields]),
      interests: [],
      byStaff: true,
      ...(isOperator && { mayUseReserve: true as const }),
      ...(this.#origin.isIndependent && { isSellersEntry: true as const }),
    })
  }

  /** Call only for a person whom the caller may see, because the paddle discloses them to the staff of the sale. */
  async admit(
    bidderId: SubjectId,
    number: number | undefined,
    status: 'approved' | 'waiting',
  ): Promise<Reply> {
    const { cluster } = this.#context
    const { caller, isOperator, sale } = this.#directory
    if (sale === undefined) return { ok: true, type: 'done' }
    return propose(cluster, cluster.groupOf(sale.id as string as AuctionId), {
      type: 'admit_bidder',
      subject: subjectOf(caller),
      requestId: newRequestId(),
      operator: isOperator,
      saleId: sale.id,
      bidderId,
      status,
      isKnown: true,
      ...(number !== undefined && { number }),
    })
  }

  async importGuests(
    guests: readonly Guest[],
    options: Omit<UpdateOptions, 'isEnabled'> & {
      readonly dryRun: boolean
      /** The `Step.mark` of each guest. */
      readonly marks?: readonly string[]
      /** Saves a change to a stored guest. It is needed with `update`, which can replace an address that must then be warned. */
      readonly saveChange?: SaveChange
    },
  ): Promise<GuestResult[]> {
    const directory = this.#directory
    const idsOf: IdsOf = (guest, mark) => this.#listEarlierIds(guest, mark)
    const steps = await planImport(directory, guests, idsOf, options.update, options.marks)
    const limit = pLimit(importConcurrency)
    await limit.map(steps, (step) => planUpdate(directory, step, options))
    if (!options.dryRun) {
      await this.#carryOut(steps)
      await limit.map(steps, (step) => this.#saveDetails(step, options.saveChange))
    }
    return steps.map((step) => {
      const { outcome, details } = step.repeats?.outcome === 'refused' ? step.repeats : step
      const { paddle, person } = step.repeats ?? step
      return {
        outcome,
        ...(person !== undefined && { id: person.id }),
        ...(paddle !== undefined && { paddle }),
        ...(step.changes !== undefined && outcome !== 'refused' && { changes: step.changes }),
        ...(details.length > 0 && { detail: details.join('; ') }),
      }
    })
  }

  #listEarlierIds(guest: Guest, buyerMark: string | undefined): ReturnType<IdsOf> {
    const current = this.#idsOf(guest, buyerMark)
    if (buyerMark !== undefined) return { anywhere: current, inSale: [] }

    // Release 0.4.0 derived ids from the words of a name in any order.
    const unordered = guest.namesake ? [] : this.#deriveGuestIds(guest, nameKey(guest.name))
    if (!isStandIn(guest.name)) return { anywhere: [...current, ...unordered], inSale: [] }

    // Up to release 0.12.0, a placeholder's id did not include the sale.
    return { anywhere: current, inSale: [...this.#deriveGuestIds(guest, buildGuestKey(guest)), ...unordered] }
  }

  #idsOf(guest: Guest, buyerMark: string | undefined): readonly SubjectId[] {
    if (buyerMark !== undefined)
      return Array.from({ length: idsPerGuest }, (_, at) => this.deriveId('platform buyer', [buyerMark, at]))

    // A placeholder stands for a seat at one sale, which somebody else may take at the next.
    const key = buildGuestKey(guest)
    return this.#deriveGuestIds(guest, isStandIn(guest.name) ? [...key, this.#directory.sale?.id ?? ''] : key)
  }

  #deriveGuestIds({ email, paddle, phone, postalAddress }: Guest, key: unknown): readonly SubjectId[] {
    const mark =
      email ?? (phone === undefined ? [paddle, foldWords(postalAddress ?? '')] : phoneDigits(phone))
    return Array.from({ length: idsPerGuest }, (_, at) => this.deriveId('guest list', [key, mark, at]))
  }

  async #carryOut(steps: readonly Step[]): Promise<void> {
    const limit = pLimit(importConcurrency)
    const run = async (
      wanted: (step: Step) => boolean,
      act: (step: Step) => Promise<void>,
    ): Promise<void> => {
      const chosen = steps.filter(
        (step) => (step.outcome === 'added' || step.outcome === 'joined') && wanted(step),
      )
      try {
        await limit.map(chosen, act)
      } finally {
        limit.clearQueue()
      }
    }
    await run(
      () => true,
      (step) => this.#saveRecord(step, steps),
    )
    // Printed numbers go first, so that no automatic number takes one of them.
    await run(
      ({ guest, isPartner }) => guest.paddle !== undefined && !isPartner,
      (step) => this.#savePaddle(step),
    )
    await run(
      ({ isPartner }) => isPartner === true,
      (step) => this.#linkPartner(step),
    )
    await run(
      ({ guest }) => guest.paddle === undefined,
      (step) => this.#savePaddle(step),
    )
  }

  async #saveDetails(step: Step, saveChange: SaveChange | undefined): Promise<void> {
    const { cluster } = this.#context
    if (step.endsTexts && step.person !== undefined)
      await propose(cluster, firstGroup(cluster), {
        type: 'end_texts',
        buyerId: step.person.id,
        reason: 'by_staff',
      })

    const command = buildUpdate(this.#directory, step)
    const reply = command && (await (saveChange?.(command) ?? propose(cluster, firstGroup(cluster), command)))
    if (reply?.ok === false) refuseStep(step, explain(reply))
  }

  async #saveRecord(step: Step, batch: readonly Step[]): Promise<void> {
    const { cluster } = this.#context
    const { guest, person } = step
    if (person !== undefined) {
      await propose(cluster, firstGroup(cluster), { type: 'keep_buyer', buyerId: person.id })
      return
    }
    for (const id of this.#idsOf(guest, step.mark)) {
      if (batch.some((other) => other.person?.id === id)) continue
      const reply = await this.register(id, guest)
      if (!reply.ok && reply.code !== 'duplicate_request_differs') return refuseStep(step, explain(reply))
      // A taken id belongs to the same guest in a concurrent import, or to an erased record.
      step.person = reply.ok ? { id, name: guest.name } : await cluster.read(reads.person, { buyerId: id })
      if (step.person !== undefined) return
    }
    refuseStep(
      step,
      'this person has been erased several times: add them individually if they have asked for it',
    )
  }

  async #linkPartner(step: Step): Promise<void> {
    const { caller, cluster, isOperator: operator, sale } = this.#directory
    if (step.person === undefined || sale === undefined) return
    const holder = await cluster.read(reads.paddleHolder, { bookId: sale.id, number: step.paddle ?? 0 })
    if (holder === undefined) return this.#savePaddle(step)
    const link = { bookId: sale.id, bidderId: step.person.id, intoId: holder.bidderId }
    const command = {
      type: 'link_paddles',
      subject: subjectOf(caller),
      requestId: newRequestId(),
      operator,
      ...link,
    } as const
    const reply: Reply =
      (await refuseLinking(cluster, caller, link)) ??
      (await propose(cluster, cluster.groupOf(sale.id as string as AuctionId), command))
    if (!reply.ok) refuseStep(step, explainLinkRefusal(reply))
  }

  async #savePaddle(step: Step): Promise<void> {
    if (step.person === undefined) return
    const status = needsApproval(this.#directory, step) ? 'waiting' : 'approved'
    const reply = await this.admit(step.person.id, step.guest.paddle, status)
    if (!reply.ok) refuseStep(step, explain(reply))
    else if (reply.type === 'paddle') step.paddle = reply.paddle
  }
}
