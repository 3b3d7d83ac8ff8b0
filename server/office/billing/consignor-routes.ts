/**
 * HTTP handlers that enter, list and change consignors.
 *
 * A consignor is a person and an entry in the register, so entering one takes two commands. The person's id is derived from
 * the request, which lets a retry finish the work.
 *
 * Source: docs/reference/billing.md, "Consignors".
 */

import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { isId, type SubjectId } from '../../../protocol/ids.ts'
import type { ConsignorBody, ConsignorsBody } from '../../../protocol/office/billing/consignors.ts'
import { platformId } from '../../../protocol/office/billing/marketplace-terms.ts'
import type { Guest } from '../../../protocol/office/guests.ts'
import { checkGuest, nameKey } from '../../../protocol/office/same-guest.ts'
import {
  type Cluster,
  type Consignor,
  limits,
  namesKept,
  type PersonView,
  type Rejected,
  reads,
} from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf, invalid } from '../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import {
  compareNames,
  copyRegisterToAll,
  readConsignors,
  readRegister,
  saveConsignor,
} from '../directory/consignor-register.ts'
import { type Details, pickDetails, readPeople } from '../directory/contacts.ts'
import { Directory } from '../directory/directory.ts'
import { Enrolment } from '../directory/enrolment.ts'
import { limitRegistration, type PeopleContext } from '../directory/routes.ts'
import { findScope, type RegisterScope } from './consignor-scope.ts'
import { canLotsLeave, leaveLots, previewChange } from './following-lots.ts'
import { linkConsignors } from './statements.ts'

export type ChangePerson = (call: Call<undefined>, changes: HttpBodyOf<'changeBuyer'>) => Promise<HttpAnswer>

/** `changePerson` decides who may change a person's details, because an e-mail address is a key to their account. */
export function consignorHandlers(context: PeopleContext, changePerson: ChangePerson) {
  return {
    listConsignors: (call) => withScope(call, (scope) => listConsignors(call.cluster, scope)),
    addConsignor: (call, body) => withScope(call, (scope) => addConsignor(context, call, scope, body)),
    changeConsignor: (call, body) =>
      withScope(call, (scope) => changeConsignor(changePerson, call, scope, body)),
  } satisfies Partial<Handlers>
}

async function withScope(
  call: Call,
  use: (scope: RegisterScope) => Promise<HttpAnswer>,
): Promise<HttpAnswer> {
  return use(await findScope(call.cluster, identityOf(call)))
}

/** The name is the one that staff entered, which the consignor cannot change through their own profile. */
function describe(
  { code, id, names: [name = ''], terms }: Consignor,
  person: Details | undefined,
): ConsignorBody {
  return { id, ...pickDetails(person), name, ...(code !== undefined && { code }), commission: terms }
}

async function respondWith(cluster: Cluster, status: 200 | 201, consignor: Consignor): Promise<HttpAnswer> {
  return jsonAnswer(status, describe(consignor, await cluster.read(reads.person, { buyerId: consignor.id })))
}

async function listConsignors(cluster: Cluster, scope: RegisterScope): Promise<HttpAnswer> {
  const shown = (await readRegister(cluster)).filter(
    (one) => one.names.length > 0 && one.ownerId !== platformId && scope.includes(one),
  )
  const people = new Map(
    (
      await readPeople(
        cluster,
        shown.map(({ id }) => id),
      )
    ).map((one) => [one.id, one]),
  )
  const listedIds = new Set(shown.map(({ id }) => id))
  const consignors = shown
    .map((one) => ({
      ...describe(one, people.get(one.id)),
      ...(one.mergedInto && listedIds.has(one.mergedInto) && { mergedInto: one.mergedInto }),
    }))
    .sort(compareNames)
  return jsonAnswer(200, { consignors, ...(!scope.mayAdd && { refusesNew: true }) } satisfies ConsignorsBody)
}

const refusalAnswer = (reply: Rejected): HttpAnswer =>
  rejectionAnswer(reply, {
    details: {
      consignor_exists:
        reply.field === 'code'
          ? "choose a different code. To swap two codes, first remove the other consignor's"
          : 'if this is a different person with the same name, give them a code',
      limit_exceeded: `there can be ${limits.consignorsMax} consignors, and ${limits.consignorsPerSellerMax} for one seller`,
      state_changed: 'somebody else changed this consignor at the same time: try again',
    },
  })

/** A person who already has this name and e-mail address keeps one account, and sees their statements in it. */
async function findKnownPerson(
  directory: Directory,
  { email, name }: Guest,
  origin: SubjectId,
): Promise<PersonView | undefined> {
  const { cluster } = directory
  if (email === undefined) return undefined
  const [person] = await directory.keepMatchable(await cluster.read(reads.peopleByEmail, { email }))
  if (person === undefined || person.emailStatus === 'unverified' || nameKey(person.name) !== nameKey(name))
    return undefined
  const [entry] = await readConsignors(cluster, [person.id])
  return entry === undefined || entry.origin === origin ? person : undefined
}

async function addConsignor(
  context: PeopleContext,
  call: Call,
  { ownerId }: RegisterScope,
  { code = '', commission: terms, ...given }: HttpBodyOf<'addConsignor'>,
): Promise<HttpAnswer> {
  const { cluster } = call
  const caller = identityOf(call)
  const limited = limitRegistration(context, call)
  if (limited !== undefined) return limited
  const checked = checkGuest(given)
  if (!checked.ok) return invalid(`${checked.field} ${checked.fault}`)
  const guest = { ...checked.guest, ...(given.language && { language: given.language }) }
  const directory = new Directory(cluster, caller, undefined)
  const enrolment = await Enrolment.open(context, directory)
  const origin = enrolment.deriveId('consignor', [call.requestId, guest, code, terms])
  // Only an operator may see every person, so only an operator's consignor can be somebody who is already known.
  const known = may(caller, 'people.manage') ? await findKnownPerson(directory, guest, origin) : undefined
  const id = known?.id ?? origin
  const [earlier] = await readConsignors(cluster, [id])
  if (earlier?.names.length === 0)
    return problemAnswer('duplicate_request_differs', {
      detail: 'the consignor whom this Idempotency-Key entered was erased: use a new key',
    })
  if (earlier !== undefined) {
    await copyRegisterToAll(cluster)
    return respondWith(cluster, 201, earlier)
  }
  if (known === undefined) {
    const registered = await enrolment.register(id, guest)
    if (!registered.ok && registered.code !== 'duplicate_request_differs') return rejectionAnswer(registered)
    if ((await cluster.read(reads.person, { buyerId: id })) === undefined)
      return problemAnswer('duplicate_request_differs', {
        detail: 'this Idempotency-Key belongs to a request that was refused: use a new key',
      })
  }
  const consignor = {
    id,
    ...(ownerId && { ownerId }),
    version: 1,
    origin,
    names: [guest.name],
    ...(code !== '' && { code }),
    terms,
  }
  const reply = await saveConsignor(cluster, consignor)
  if (!reply.ok) {
    // A refusal must leave no record behind.
    if (known === undefined && reply.code !== 'state_changed')
      await cluster.propose(firstGroup(cluster), { type: 'remove_buyer', buyerId: id })
    return refusalAnswer(reply)
  }
  if (known !== undefined) {
    const { phone = guest.phone, postalAddress = guest.postalAddress } = known
    await cluster.propose(firstGroup(cluster), { type: 'keep_buyer', buyerId: id })
    await context.warnings.change(call, {
      type: 'change_buyer',
      buyerId: id,
      ...(phone && { phone }),
      ...(postalAddress && { postalAddress }),
    })
  }
  return respondWith(cluster, 201, consignor)
}

async function changeConsignor(
  changePerson: ChangePerson,
  call: Call,
  scope: RegisterScope,
  { code, commission, lotsFollow, repriceSaleId, ...details }: HttpBodyOf<'changeConsignor'>,
): Promise<HttpAnswer> {
  const { cluster } = call
  const id = call.params['id'] as SubjectId
  const [before] = isId(id) ? await readConsignors(cluster, [id]) : []
  const person = before && (await cluster.read(reads.person, { buyerId: id }))
  if (before === undefined || person === undefined || before.names.length === 0 || !scope.includes(before))
    return problemAnswer('not_found', { detail: 'there is no such consignor' })
  const book = repriceSaleId && (await cluster.read(reads.billingBook, { bookId: repriceSaleId })).book
  if (repriceSaleId !== undefined && !(book && may(call.identity, 'statements.edit', book)))
    return problemAnswer('sale_not_found')

  // If an earlier change was interrupted, every group must get its `leftLotIds` before this version drops them.
  await copyRegisterToAll(cluster)

  // A form sends every field, and only the ones that differ need permission.
  const shown = { ...person, name: before.names[0] }
  const changes: typeof details = Object.fromEntries(
    Object.entries(details).filter(
      ([field, value]) => value !== (shown[field as keyof typeof details] ?? ''),
    ),
  )
  const { code: oldCode = '', leftLotIds: _, ...kept } = before
  const newCode = code ?? oldCode
  const changed = {
    ...kept,
    version: before.version + 1,
    names: [...new Set([...(changes.name === undefined ? [] : [changes.name]), ...before.names])].slice(
      0,
      namesKept,
    ),
    ...(newCode !== '' && { code: newCode }),
    terms: commission ?? before.terms,
  }
  const isRenamed = newCode !== oldCode || changes.name !== undefined
  const decided = isRenamed ? await decideLots(call, changed, lotsFollow) : { consignor: changed }
  if ('refusal' in decided) return decided.refusal

  const { consignor } = decided
  const refusal = await saveWithDetails(cluster, before, consignor, async () => {
    if (Object.keys(changes).length === 0) return undefined
    const answer = await changePerson(
      { ...call, query: undefined },
      { ...changes, ...(changes.email && { vouch: true }) },
    )
    return answer.status === 200 ? undefined : answer
  })
  if (refusal !== undefined) return refusal

  if (book) await linkConsignors(cluster, book.id, id)
  return respondWith(cluster, 200, consignor)
}

/** Only staff know whether a lot meant the person or the code, so a request that does not say is refused. */
async function decideLots(
  call: Call,
  changed: Consignor,
  lotsFollow: HttpBodyOf<'changeConsignor'>['lotsFollow'],
): Promise<{ readonly consignor: Consignor } | { readonly refusal: HttpAnswer }> {
  if (!(await canLotsLeave(call.cluster))) {
    if (lotsFollow === undefined || lotsFollow === true) return { consignor: changed }
    const detail = 'every lot follows its consignor until the upgrade is finished'
    return { refusal: problemAnswer('state_changed', { detail }) }
  }

  const { clash, lots } = await previewChange(call, changed)
  if (clash !== undefined)
    return { refusal: refusalAnswer({ ok: false, code: 'consignor_exists', field: clash }) }
  if (lots.length === 0) return { consignor: changed }

  // A mistyped id would let the lot that was meant go.
  const listedIds = new Set<string>(lots.map(({ auctionId }) => auctionId))
  const unlistedId =
    typeof lotsFollow === 'object' ? lotsFollow.find((one) => !listedIds.has(one)) : undefined
  if (unlistedId !== undefined)
    return {
      refusal: invalid(`lotsFollow has ${unlistedId}, which is not a lot that uses this code or name`),
    }
  if (lotsFollow !== undefined) return { consignor: leaveLots(changed, lots, lotsFollow) }

  const detail =
    "repeat the request with lotsFollow: true if the listed lots are this consignor's, false if they are not, or the ids of those that are"
  return { refusal: problemAnswer('consignor_has_lots', { detail, lots }) }
}

/** Saves the register's entry and the person's details, so that a refusal of the details changes nothing. */
async function saveWithDetails(
  cluster: Cluster,
  before: Consignor,
  consignor: Consignor,
  changeDetails: () => Promise<HttpAnswer | undefined>,
): Promise<HttpAnswer | undefined> {
  async function save(): Promise<HttpAnswer | undefined> {
    const reply = await saveConsignor(cluster, consignor)
    return reply.ok ? undefined : refusalAnswer(reply)
  }

  // A sold lot that has left would come back at other terms, so this entry cannot be taken back, and goes last.
  if (consignor.leftLotIds !== undefined) return (await changeDetails()) ?? save()

  const unsaved = await save()
  if (unsaved !== undefined) return unsaved
  const refusal = await changeDetails()
  if (refusal !== undefined) {
    const { leftLotIds: _, ...restored } = before
    await saveConsignor(cluster, { ...restored, version: consignor.version + 1 })
  }
  return refusal
}
