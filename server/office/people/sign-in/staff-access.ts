/**
 * HTTP handlers that end the access of a member of staff: a sign-out, a revocation of guests' links, or a removal.
 *
 * Source: docs/internals/spec.md SIGNIN6, SIGNIN8.
 */

import { uniq } from 'es-toolkit'
import { readPages } from '../../../../lib/runtime/read-pages.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import { orderedNameKey } from '../../../../protocol/office/same-guest.ts'
import type { StaffSetUpBody } from '../../../../protocol/office/sign-in.ts'
import { decodeUserId } from '../../../../protocol/user-ids.ts'
import { readDescription } from '../../../../protocol/values/person-description.ts'
import { type Cluster, type PersonView, reads, type StreamEvent } from '../../../../state-cluster/index.ts'
import { endSessions, tooManyRevoked } from '../../../engine/access/end-sessions.ts'
import { readHouseIds } from '../../../engine/access/house-ids.ts'
import { hasIdOfStaff, isStaff, may } from '../../../engine/access/policy.ts'
import { firstGroup, invitedPrefix } from '../../../engine/access/revoked.ts'
import { actsAs } from '../../../engine/auth/caller.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { senderOf } from '../../../engine/http/call-parts.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import { placesFrom } from '../../../engine/streams/stream-pages.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { readSales } from '../../billing/consignor-scope.ts'
import { describeSeller } from '../../directory/account-use.ts'
import { listWebhooksToCheck } from '../../directory/webhooks-to-check.ts'
import { fits } from '../fits-description.ts'

export interface StaffAccessContext {
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
}

type Act = Extract<StreamEvent, { readonly type: 'act_done' }>
type Member = Awaited<ReturnType<typeof readStaff>>[number]

const perRead = 500
const done: HttpAnswer = { status: 204, headers: {}, body: '' }

export const readStaff = ({ cluster }: Pick<Call, 'cluster'>) => cluster.read(reads.invitedStaff, {})

/** The staff whom the caller may see. A marketplace's independent sellers must not learn who works for the operator. */
export async function readColleagues(call: Call): Promise<readonly Member[]> {
  const staff = await readStaff(call)
  if (may(call.identity, 'staff.manage')) return staff
  return staff.some(({ id }) => actsAs(call.identity, id)) ? staff.filter(takesJobs) : []
}

export const takesJobs = ({ role }: Member): boolean => role === 'seller' || role === 'volunteer'

export const findMember = async (call: Call, id = call.params['id']): Promise<Member | undefined> =>
  (await readStaff(call)).find((member) => member.id === id)

export const noSuchMember = (): HttpAnswer =>
  problemAnswer('not_found', { detail: 'there is no such member of staff' })

const neverInvited = (): HttpAnswer =>
  problemAnswer('not_found', {
    detail: "only invited staff can be removed: end anybody else's access with POST /tokens/revoke",
  })

const askForIdOf = ({ id, name }: Member): HttpAnswer =>
  problemAnswer('not_found', { detail: `no clerk has this id: if you mean ${name}, give the id ${id}` })

/** A clerk need not be invited, and may have lost their job since they made a link. The history is read last, because it is long. */
async function isClerk(call: Call, id: SubjectId): Promise<boolean> {
  const { cluster } = call
  return (
    (await findMember(call, id)) !== undefined ||
    (await readHouseIds(cluster)).includes(id) ||
    (await readSales(cluster)).some((sale) => hasIdOfStaff(describeSeller(id), sale)) ||
    (await readActs(cluster, { id, invitedAtMs: 0 })).length > 0
  )
}

/** Names the member whose address or name was given in place of an id, if there is one. */
async function refuseUnknownClerk(call: Call, typedId: SubjectId): Promise<HttpAnswer> {
  const description = readDescription(decodeUserId(typedId))
  const member = description && (await readStaff(call)).find((one) => fits(description, one))
  return member
    ? askForIdOf(member)
    : problemAnswer('not_found', { detail: 'no clerk has this id: see GET /staff' })
}

export function staffAccessHandlers({ revoked }: StaffAccessContext) {
  /** Responds once this server refuses the tokens. */
  async function respond(refusal?: HttpAnswer): Promise<HttpAnswer> {
    await revoked()
    return refusal ?? done
  }
  return {
    async signOutStaff(call) {
      const member = await findMember(call)
      if (member === undefined) return noSuchMember()
      return respond(await endSessions(call.cluster, member.id, senderOf(call, undefined)))
    },
    async revokeGuestLinks(call) {
      const { cluster, params } = call
      const issuer = params['id'] as SubjectId
      if (!isId(issuer)) return problemAnswer('not_found')
      if (!(await isClerk(call, issuer))) return await refuseUnknownClerk(call, issuer)

      await cluster.propose(firstGroup(cluster), {
        type: 'revoke_links',
        issuer,
        by: senderOf(call, undefined),
      })
      return respond()
    },
    async showStaffSetUp(call) {
      const member = await findMember(call)
      return member === undefined ? noSuchMember() : jsonAnswer(200, await describeSetUp(call, member))
    },
    async removeStaff(call) {
      // Somebody who was never invited may have jobs and a token, and a success would leave both in force.
      if (!call.params['id']?.startsWith(invitedPrefix)) return neverInvited()

      const member = await findMember(call)
      return respond(member && (await remove(call, member)))
    },
  } satisfies Partial<Handlers>
}

/** The person leaves the list last, so that a failed request can be repeated. */
async function remove(call: Call, member: Member): Promise<HttpAnswer | undefined> {
  const { cluster } = call
  const groupId = firstGroup(cluster)
  const by = senderOf(call, undefined)
  const revoke = (subject: SubjectId) => cluster.propose(groupId, { type: 'revoke_tokens', subject, by })
  const reply = await revoke(member.id)
  if (!reply.ok) return problemAnswer(reply.code, { detail: tooManyRevoked })
  for (const { id: buyerId } of await findReadableGuests(cluster, member, () => readActs(cluster, member))) {
    await revoke(buyerId)
    await cluster.propose(groupId, { type: 'change_buyer', buyerId, email: '' })
  }
  await cluster.propose(groupId, { type: 'remove_staff', id: member.id, by })
  return undefined
}

async function describeSetUp(call: Call, member: Member): Promise<StaffSetUpBody> {
  const { cluster } = call
  const acts = await readActs(cluster, member)
  const listObjects = (name: string): string[] =>
    uniq(
      acts.flatMap(({ act, object = member.id }) => (act === name && object !== member.id ? [object] : [])),
    )
  const linked = listObjects('add_sign_in_link')
  const siteWebhooks = member.role === 'operator' ? await listWebhooksToCheck(cluster, member.id) : []
  const asMember = describeSeller(member.id)
  const guests = await findReadableGuests(cluster, member, async () => acts)
  return {
    sales: (await readSales(cluster))
      .filter((sale) => isStaff(asMember, sale))
      .map(({ id, sellerId, terms }) => ({ id, title: terms.title, isOwn: sellerId === member.id })),
    staff: (await readStaff(call))
      .filter(({ id }) => linked.includes(id))
      .map(({ id, name }) => ({ id, name })),
    tokens: listObjects('issue_token'),
    guestLinks: linked.filter((id) => !id.startsWith(invitedPrefix)).length,
    guestsWithAddress: guests.map(({ id, name }) => ({ id, name })),
    ...(siteWebhooks.length > 0 && { siteWebhooks }),
  }
}

/** Other people to whom the member gave their own address, and as whom they could therefore sign in. */
async function findReadableGuests(
  cluster: Cluster,
  { email, id, name }: Member,
  loadActs: () => Promise<readonly Act[]>,
): Promise<PersonView[]> {
  if (email === undefined) return []
  const pages = await readPages((after?: SubjectId) =>
    cluster.read(reads.searchPeople, { query: email, limit: perRead, ...(after && { after }) }),
  )
  const others = pages
    .flatMap(({ people }) => people)
    .filter(
      (one) => one.email === email && one.id !== id && orderedNameKey(one.name) !== orderedNameKey(name),
    )
  if (others.length === 0) return []
  const readdressed = (await loadActs()).filter(({ fields }) => fields?.includes('email'))
  return others.filter(
    (one) =>
      one.addedBy === id || readdressed.some(({ object, person }) => [object, person].includes(one.id)),
  )
}

async function readActs(
  cluster: Cluster,
  { id, invitedAtMs }: Pick<Member, 'id' | 'invitedAtMs'>,
): Promise<Act[]> {
  const stream = { kind: 'house', key: '' } as const
  const acts: Act[] = []
  for (const groupId of cluster.groups) {
    const [start] = await placesFrom(cluster, { ...stream, groups: [groupId] }, invitedAtMs)
    for (let after = start?.position; after !== undefined;) {
      const events =
        (await cluster.read(reads.stream, { ...stream, groupId, after, limit: perRead }))?.events ?? []
      for (const { event } of events) if (event.type === 'act_done' && event.actor === id) acts.push(event)
      after = events.at(-1)?.position
    }
  }
  return acts
}
