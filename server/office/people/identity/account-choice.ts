/**
 * Decides, after a mailed or texted code, which of the people who have the address is signing in, or asks them.
 *
 * Source: docs/internals/spec.md PERSON1, PERSON2.
 */

import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { EmailCodeCheckedBody } from '../../../../protocol/office/identity.ts'
import { isStandIn } from '../../../../protocol/office/same-guest.ts'
import type { AccountChoice } from '../../../../protocol/office/sign-in.ts'
import { belongsTo } from '../../../../protocol/sales/practice.ts'
import { type Cluster, type PersonView, reads } from '../../../../state-cluster/index.ts'
import { dateAfter, readRevoked } from '../../../engine/access/revoked.ts'
import type { Tokens } from '../../../engine/auth/auth.ts'
import { actsAs, subjectOf } from '../../../engine/auth/caller.ts'
import { seal, unseal } from '../../../engine/auth/sealed-text.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { hasActivity, readJoinedSales } from '../../directory/account-use.ts'
import { readPeople } from '../../directory/contacts.ts'
import { resolvePerson } from '../../directory/resolved-person.ts'
import { findSellersEntries } from '../../directory/sellers-entries.ts'
import { isClosedTo } from '../sign-in/closed-address.ts'
import {
  type ClaimContext,
  claimAccount,
  isConfirmed,
  isSameName,
  type Proof,
  staleProofAnswer,
} from './claims.ts'
import { bothInUse, planMerge } from './merge-plan.ts'

const proofLifeMs = 600_000
const purpose = 'proven address'

export interface ChoiceContext extends ClaimContext {
  readonly tokens: Tokens
}

/** `ids` are the records that the code reached. One that takes the address later is not among them. */
type CodeProof = Proof & { readonly ids: readonly SubjectId[] }
type Candidate = PersonView & { readonly isUsed: boolean }

/** Each person once, under the id that remains. */
async function readDistinct(cluster: Cluster, ids: readonly SubjectId[]): Promise<PersonView[]> {
  const people = (await readPeople(cluster, ids)).map((one) => ({ ...one, id: one.mergedInto ?? one.id }))
  return [...new Map(people.map((one) => [one.id, one])).values()]
}

async function addActivity(cluster: Cluster, people: readonly PersonView[]): Promise<Candidate[]> {
  const candidates: Candidate[] = []
  for (const person of people) candidates.push({ ...person, isUsed: await hasActivity(cluster, person) })
  return candidates
}

/** The caller's record, after the one confirmed record of the same name if there is one. Empty if the caller has none. */
async function findOwnRecords(
  { cluster, identity }: Call,
  people: readonly PersonView[],
  address: string,
): Promise<PersonView[]> {
  const own = people.find(({ id }) => actsAs(identity, id))
  if (own === undefined) return []
  const entries = await findSellersEntries(cluster, people)
  if (entries.has(own.id)) return [own]
  const [twin, ...more] = people.filter(
    (one) => one !== own && isConfirmed(one, address) && isSameName(one, own) && !entries.has(one.id),
  )
  // Staff who entered both records meant two people, such as a father and a son.
  if (twin === undefined || more.length > 0 || (twin.addedBy && own.addedBy)) return [own]
  if ((await planMerge(cluster, twin.id, own.id)) === undefined) return [own]
  return own.addedBy === undefined ? [twin, own] : [own, twin]
}

/** For a client that cannot ask. An unverified record in use is taken only if no other record can be meant. */
function guess(people: readonly Candidate[], address: string): Candidate | undefined {
  const confirmed = people.filter((one) => isConfirmed(one, address))
  if (confirmed.length > 0)
    return (
      confirmed.find((one) => one.emailStatus === 'verified') ??
      confirmed.find((one) => one.isUsed) ??
      confirmed[0]
    )
  const isOnePerson = people.every((one) => isSameName(one, people[0] ?? one))
  return people.find(({ isUsed }) => isUsed === isOnePerson) ?? people[0]
}

async function describeChoices(cluster: Cluster, ids: readonly SubjectId[]): Promise<AccountChoice[]> {
  const choices: AccountChoice[] = []
  const people = await readDistinct(cluster, ids)
  const entries = await findSellersEntries(cluster, people)
  for (const { addedBy, id, isUsed, name } of await addActivity(cluster, people)) {
    const sale = (await readJoinedSales(cluster, await resolvePerson(cluster, id))).find(
      (one) => one.stage !== 'draft' && belongsTo(id, one.id),
    )
    const own = sale && (await cluster.read(reads.paddle, { saleId: sale.id, bidderId: id }))
    choices.push({
      id,
      name,
      isListed: addedBy !== undefined,
      hasActivity: isUsed,
      ...(entries.has(id) && { isFromSeller: true }),
      ...(sale && own && { paddle: own.paddle, saleTitle: sale.terms.title }),
    })
  }
  return choices
}

/** Uses the code. Unless `mustSignIn`, a doubt leaves every record as it is. */
export async function checkCode(
  context: ChoiceContext,
  call: Call,
  { code, email, signOutOthers = false }: HttpBodyOf<'checkEmailCode'>,
  mustSignIn: boolean,
): Promise<EmailCodeCheckedBody | HttpAnswer> {
  const { clock, cluster, emailSignIn } = context
  const atMs = clock.nowMs()
  const proved = await emailSignIn.proveAddress(call, { code, email, signOutOthers })
  if ('status' in proved) return proved
  const { buyerIds, ...staff } = proved
  const ids = buyerIds.filter((id) => id !== proved.staff?.id)
  const proof: CodeProof = { email, atMs, ids, signsOutOthers: signOutOthers }
  // A member of staff who also registered under their own id keeps the staff token.
  for (const own of await readDistinct(
    cluster,
    buyerIds.filter((id) => !ids.includes(id)),
  ))
    await claimAccount(context, call, proof, own)

  const result = await signInOwner(context, call, proof, mustSignIn)
  if (result === undefined) return proved.staff ? staff : staleProofAnswer()
  if (!('status' in result)) return { ...staff, ...result }
  // A guest's record that stays closed does not keep a member of staff out.
  return proved.staff ? staff : result
}

/** Continues after a right code. Resolves with `undefined` if none of the proof's records is left. */
export async function signInOwner(
  context: ChoiceContext,
  call: Call,
  proof: CodeProof,
  mustSignIn: boolean,
): Promise<EmailCodeCheckedBody | HttpAnswer | undefined> {
  const { cluster, emailSignIn, tokens } = context
  const { email, ids } = proof
  const people = await readDistinct(cluster, ids)
  if (people.length === 0) return undefined

  const open = people.filter((one) => !isClosedTo(context, call, one, email))
  const [own, ...others] = await findOwnRecords(call, open, email)
  const chosen = own ?? (await chooseWithoutToken(cluster, people, email, mustSignIn))
  const claimed = chosen && (await claimAccount(context, call, proof, chosen, others))
  if (claimed !== undefined && 'status' in claimed) return claimed

  const account =
    claimed && proof.signsOutOthers ? await emailSignIn.endOtherSessions(call, claimed) : claimed
  if (account !== undefined && 'status' in account) return account
  const result = account ? { account } : {}
  if (account !== undefined && people.length === 1 + others.length) return result

  // A sign-out revokes every earlier proof, so the proof for the choice of a record is dated after it.
  const callerId = proof.signsOutOthers && own && call.identity ? subjectOf(call.identity) : undefined
  const atMs = callerId ? dateAfter(await readRevoked(cluster), callerId, proof.atMs) : proof.atMs
  return {
    ...result,
    choices: await describeChoices(cluster, ids),
    proof: seal((text) => tokens.hashWithKey(text), purpose, { ...proof, atMs }),
  }
}

async function chooseWithoutToken(
  cluster: Cluster,
  people: readonly PersonView[],
  address: string,
  mustSignIn: boolean,
): Promise<PersonView | undefined> {
  const entries = await findSellersEntries(cluster, people)
  const others = people.filter(({ id }) => !entries.has(id))
  if (mustSignIn) return guess(await addActivity(cluster, others.length > 0 ? others : people), address)
  const [only] = others
  if (only === undefined || people.length > 1) return undefined
  return isConfirmed(only, address) || !(await hasActivity(cluster, only)) ? only : undefined
}

export async function chooseAccount(
  context: ChoiceContext,
  call: Call,
  body: HttpBodyOf<'chooseAccount'>,
): Promise<HttpAnswer> {
  const { clock, cluster, tokens } = context
  const proof = unseal<CodeProof>((text) => tokens.hashWithKey(text), purpose, body.proof)
  if (proof === undefined || Math.abs(clock.nowMs() - proof.atMs) > proofLifeMs) return staleProofAnswer()
  const ids = [body.id, ...(body.alsoMine ?? [])]
  if (!ids.every((id) => proof.ids.includes(id)))
    return problemAnswer('terms_invalid', { detail: 'id and alsoMine must be among the choices' })
  const people = await readDistinct(cluster, ids)
  // The record on the guest list has the paddle that is in the guest's hand.
  const kept = people.find(({ addedBy, name }) => addedBy !== undefined && !isStandIn(name)) ?? people[0]
  if (kept === undefined) return staleProofAnswer()
  const others = people.filter((one) => one !== kept)
  for (const { id } of others)
    if ((await planMerge(cluster, kept.id, id)) === undefined)
      return problemAnswer('terms_invalid', { detail: bothInUse })
  const account = await claimAccount(context, call, proof, kept, others)
  return 'status' in account ? account : jsonAnswer(200, account)
}
