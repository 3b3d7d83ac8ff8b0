/**
 * The parts of the policy that the dispatcher applies, and the engine's own.
 *
 * A guard asks whether the caller holds the operation's permission. A rule is a further condition of one operation, which depends
 * on the request or on the record. A feature supplies its own in a `Policy`. Source: docs/internals/spec.md PERMIT1.
 */

import type { AuctionId, SubjectId } from '../../../protocol/ids.ts'
import type { Effects } from '../../../protocol/operations/effects.ts'
import type { OperationId } from '../../../protocol/operations/index.ts'
import type { PersonTarget } from '../../../protocol/operations/operation.ts'
import { readStreamName } from '../../../protocol/socket/streams.ts'
import type { MatchedPerson } from '../../../protocol/values/named-person.ts'
import type { PersonDescription } from '../../../protocol/values/person-description.ts'
import { isRenewable, type Tokens } from '../auth/auth.ts'
import type { ClientLimits } from '../auth/client-limits.ts'
import { problemAnswer } from '../http/answers.ts'
import { identityOf } from '../http/call-parts.ts'
import type { Call, Handlers } from '../http/route.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { findEditFault } from './bound-terms.ts'
import type { Fields } from './fields.ts'
import { engineGuards, type Guards, idOf } from './guards.ts'
import { findReserveEditFault, PriceTrials } from './hidden-reserve.ts'
import type { OwedMeter } from './meters.ts'
import { engineMeters, type Meters } from './meters.ts'
import { may, mayReadStream } from './policy.ts'

/** The response that refuses a request, or `undefined` to let it pass. */
export type Verdict = HttpAnswer | undefined

export type AnyRule = (call: Call, body: unknown, resource: unknown) => Verdict | Promise<Verdict>

/** A rule takes the same arguments as the operation's handler. */
export type Rules = {
  readonly [Id in OperationId]?: (...request: Parameters<Handlers[Id]>) => Verdict | Promise<Verdict>
}

/** Finds the id under which a person is known in the sale or auction `homeId`, or else in the whole deployment. */
export type FindStoredId = (call: Call, id: SubjectId, homeId: string | undefined) => Promise<SubjectId>

/** Searches the people whom one caller may see. */
export interface PersonLookup {
  findById(id: SubjectId): Promise<MatchedPerson | undefined>
  search(description: PersonDescription): Promise<readonly MatchedPerson[]>
}

/** Each entry takes the same arguments as a handler, and returns `undefined` if the caller may not search. */
export type PersonLookups = Readonly<
  Record<PersonTarget['among'], (call: Call, body: unknown, resource: unknown) => PersonLookup | undefined>
>

export interface Policy {
  readonly guards?: Partial<Guards>
  /** A rule may prepare what its operation needs, such as a seller's entry in a register, and refuse if that fails. */
  readonly rules?: Rules
  /** The rule for every operation that declares these effects, if any. */
  readonly ruleOfEffects?: (effects: Effects) => AnyRule | undefined
  readonly meters?: Partial<Meters>
  readonly owedMeter?: OwedMeter
  /** The id that a merge has kept, as far as this server knows. Any other id is returned as it is. */
  readonly findKeptId?: (id: SubjectId) => SubjectId
  /** For the `personFields` of every operation. */
  readonly findStoredId?: FindStoredId
  /** For the `target` of every operation. */
  readonly personLookups?: PersonLookups
  /** Runs before the guard for a seller's token, and brings `Identity.standings` up to date. */
  readonly prepareCaller?: (call: Pick<Call, 'cluster'>) => Promise<void>
  /** Runs after an audited act of an operator or of the provider's staff has succeeded. It must not reject. */
  readonly noteOwnCaller?: (call: Call) => Promise<void>
  /** Runs after the read barrier, which may have brought a revocation of the caller's token. */
  readonly recheckCaller?: (call: Call) => Verdict
}

/** Refuses a caller whose position in a sale does not allow the request. */
export const refuseStaff = (detail?: string): HttpAnswer =>
  problemAnswer('not_the_seller', detail === undefined ? {} : { detail })

/** Refuses a caller whose role, or relation to a person, does not allow the request. */
export const refuseRole = (detail: string): HttpAnswer => problemAnswer('role_missing', { detail })

async function refuseReserveEdit(call: Call, changes: Fields): Promise<Verdict> {
  const fault = await findReserveEditFault(call, idOf(call) as AuctionId, changes)
  return fault === undefined ? undefined : refuseStaff(fault)
}

function refuseStream({ identity, params: { id, kind } }: Call): Verdict {
  const name = readStreamName(id === undefined ? `${kind}` : `${kind}/${id}`)
  if (name === undefined || mayReadStream(identity, name)) return undefined
  return problemAnswer(identity === undefined ? 'token_missing' : 'role_missing', {
    detail: 'only its owner or an operator may read this stream',
  })
}

/** `name` is that of an export table or of a report. */
function refuseBidHistory({ identity }: Call, name: string | undefined): Verdict {
  if ((name !== 'bids' && name !== 'sealed-bids') || may(identity, 'secrets.read')) return undefined
  return refuseRole(
    'only auditors see who bid: get a token with `martillo token --role auditor --subject NAME`',
  )
}

/** A socket's read has no header. Others may share its response, so the socket's token is checked before each frame instead. */
function refuseEndedToken(tokens: Pick<Tokens, 'recheck'>, { identity, request }: Call): Verdict {
  if (identity === undefined || request.header('authorization') === '') return undefined
  const check = tokens.recheck({ ok: true, identity })
  return check.ok ? undefined : problemAnswer('token_invalid', { detail: check.message })
}

export function createEnginePolicy(
  clientLimits: Pick<ClientLimits, 'isFromOperator'>,
  tokens: Pick<Tokens, 'recheck'>,
): Policy {
  const trials = new PriceTrials()
  const rules: Rules = {
    async editAuction(call, changes) {
      const fault = await findEditFault(call, idOf(call) as AuctionId, changes)
      return fault === undefined ? undefined : refuseStaff(fault)
    },
    relistAuction: refuseReserveEdit,
    async enterPaperResult(call, body) {
      const fault = await trials.findFault(call, idOf(call) as AuctionId, body)
      return fault === undefined ? undefined : refuseStaff(fault)
    },
    readStream: refuseStream,
    readStreamOf: refuseStream,
    readMetrics: ({ identity, request }) =>
      clientLimits.isFromOperator(request, identity)
        ? undefined
        : refuseRole("metrics need an operator's token, or a request from an operator network"),
    exportTable: (call) => refuseBidHistory(call, call.params['table']),
    downloadReport: (call) => refuseBidHistory(call, call.params['report']),
    endOtherSessions: (call) =>
      identityOf(call).isOwn
        ? undefined
        : refuseRole('end your sessions at the identity provider that issued this token'),
    renewToken(call) {
      return isRenewable(identityOf(call))
        ? undefined
        : refuseRole('this token must be renewed at the identity provider that issued it')
    },
  }
  return {
    guards: engineGuards,
    meters: engineMeters,
    rules,
    recheckCaller: (call) => refuseEndedToken(tokens, call),
  }
}
