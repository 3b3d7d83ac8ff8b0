/**
 * Tax exemptions that carry into later sales.
 *
 * set_standing_exemptions records staff's decisions about one person. Replies: done · limit_exceeded. It has no events.
 *
 * Every group stores all decisions, because each gives out the paddles of its own sales. The decision with the highest rank
 * counts, so the groups agree in whichever order they receive them. A paddle starts with that decision, and from then on only
 * the paddle says whether tax is due.
 *
 * Source: docs/internals/spec.md EXEMPT1, EXEMPT2.
 */
import {
  count,
  flag,
  id,
  list,
  optional,
  type Plain,
  record,
  type ValueOf,
} from '../../../../../lib/wire/codec.ts'
import type { SubjectId } from '../../../../../protocol/ids.ts'
import { type Changes, Stored } from '../../../core/changes.ts'
import { declareCommand } from '../../../core/command.ts'
import type { ApplyContext } from '../../../core/domain.ts'
import { keys, type TouchedKeys } from '../../../core/keys.ts'
import { readOfGroup } from '../../../core/read.ts'
import { refuse } from '../../../core/refuse.ts'

export const exemptionKind = 246
const peopleMax = 100_000
const decisionsPerPersonMax = 1_000

const personId = id<SubjectId>()
const decision = record('decision on an exemption', {
  /** The seller to whose sales it applies. Absent: all sales. */
  sellerId: optional(id<SubjectId>()),
  isExempt: flag,
  /** A later decision has a higher rank. */
  rank: count,
})
export type ExemptionDecision = ValueOf<typeof decision>

const decisions = list(decision, decisionsPerPersonMax)
const exemptionRow = record('standing exemptions', { personId, decisions })

/** Latest first. In a tie, tax is charged. */
const byRank = (one: ExemptionDecision, other: ExemptionDecision): number =>
  other.rank - one.rank || Number(one.isExempt) - Number(other.isExempt)

class ExemptionRow extends Stored {
  readonly personId: SubjectId
  /** At most one for each seller, latest first. */
  decisions: readonly ExemptionDecision[] = []

  constructor(personId: SubjectId) {
    super()
    this.personId = personId
  }

  reportKeys(touched: TouchedKeys): void {
    touched.add(keys.accountOf(this.personId))
  }

  rowKind(): number {
    return exemptionKind
  }

  rowKey(): string {
    return this.personId
  }

  rowValue(): readonly Plain[] {
    return exemptionRow.encode(this)
  }
}

export class StandingExemptions {
  readonly rows = new Map<SubjectId, ExemptionRow>()
  private readonly changes: Changes

  constructor(changes: Changes) {
    this.changes = changes
  }

  list(personId: SubjectId): readonly ExemptionDecision[] {
    return this.rows.get(personId)?.decisions ?? []
  }

  /** The decision that counts in this seller's sales. */
  find(personId: SubjectId, sellerId: SubjectId): ExemptionDecision | undefined {
    return this.list(personId).find((one) => (one.sellerId ?? sellerId) === sellerId)
  }

  set(personId: SubjectId, decisions: readonly ExemptionDecision[]): void {
    this.changes.touch(this.put({ personId, decisions }))
  }

  /** Throws `CodecError`. */
  load(value: readonly unknown[]): void {
    this.changes.load(this.put(exemptionRow.decode(value)))
  }

  private put({ decisions, personId }: ValueOf<typeof exemptionRow>): ExemptionRow {
    const row = this.rows.getOrInsertComputed(personId, () => new ExemptionRow(personId))
    row.decisions = decisions
    return row
  }
}

export const setStandingExemptionsCommand = declareCommand('set_standing_exemptions', 737, {
  personId,
  decisions,
}).as({
  mayRepeat: true,
  run(context, { decisions, personId }) {
    const { exemptions } = context.state
    const known = exemptions.list(personId)

    // The sort is stable, so a decision that is sent again loses to its stored copy.
    const latest = new Map<SubjectId | undefined, ExemptionDecision>()
    for (const one of [...known, ...decisions].sort(byRank))
      if (!latest.has(one.sellerId)) latest.set(one.sellerId, one)

    const isFull = known.length === 0 && exemptions.rows.size >= peopleMax
    if (isFull || latest.size > decisionsPerPersonMax) return refuse('limit_exceeded')

    exemptions.set(personId, [...latest.values()])
    updatePaddles(context, personId, known)
    return { ok: true, type: 'done' }
  },
})

/** The person may have registered for the next sale already. A sale in which they have won something keeps its tax. */
function updatePaddles(
  context: ApplyContext,
  personId: SubjectId,
  known: readonly ExemptionDecision[],
): void {
  const { changes, exemptions, sales } = context.state
  context.searched(sales.size)

  for (const sale of sales.after(undefined, sales.size)) {
    const paddle = sale.paddleOf(personId)
    if (paddle === undefined || paddle.party.some(({ won }) => won > 0)) continue
    const decision = exemptions.find(personId, sale.sellerId)
    if (decision === undefined || known.includes(decision)) continue

    paddle.isTaxExempt = decision.isExempt || undefined
    changes.touch(paddle)
  }
}

const standingExemptions = readOfGroup({
  code: 736,
  args: record('standing exemptions', { personId }),
  answer: decisions,
  scope: () => 'first',
  dependsOn: ({ personId }) => [keys.accountOf(personId)],
  run: ({ state }, { personId }) => state.exemptions.list(personId),
})

export const exemptionReads = { standingExemptions }
