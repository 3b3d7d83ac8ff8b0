/** Decides who may turn a person's texts on or off without a code. Source: docs/internals/spec.md SMS1. */
import { parseMobile } from '../../../lib/texts/numbers.ts'
import { textCauses, wantsTexts } from '../../../protocol/office/text-kinds.ts'
import { findRehearsalOf } from '../../../protocol/sales/practice.ts'
import type { Command, PersonView } from '../../../state-cluster/index.ts'
import { may } from '../../engine/access/policy.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { actsAs, subjectOf } from '../../engine/auth/caller.ts'
import { problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf, propose } from '../../engine/http/call-parts.ts'
import type { Call } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { hasActivity, mayStopTexts, needsOperator } from '../directory/account-use.ts'
import { type Texts, textsNotSetUp } from './texts.ts'

/** Without either field, nothing has to change. */
interface ConsentPlan {
  readonly refusal?: HttpAnswer
  readonly command?: Command
}

interface Wish {
  /** Absent: the consent stays as it is. */
  readonly texts?: boolean | undefined
  /** A new phone number from the same request. Save it before the plan. */
  readonly phone?: string | undefined
  /** The same request gives the record back to its guest, which the caller has the right to do. */
  readonly recovers?: true | undefined
}

export const noPracticeTexts = 'A practice sale sends no texts.'
const needsCode = 'Only the guest can turn on texts to this number, with a code on their account page.'

const refuse = (detail: string): ConsentPlan => ({ refusal: problemAnswer('terms_invalid', { detail }) })

/** The caller must be the person, or staff who may see them. */
export async function planConsent(
  texts: Texts,
  call: Call,
  person: PersonView,
  wish: Wish,
): Promise<ConsentPlan> {
  const { id: buyerId, mobile } = person
  const subject = subjectOf(identityOf(call))
  const isOwn = actsAs(call.identity, buyerId)
  if (wish.texts === undefined) return {}
  if (!wish.texts) {
    if (!isOwn && wantsTexts(person) && !(await mayStopTexts(call.cluster, identityOf(call), person)))
      return refuse('Only this person or an operator can turn their texts off.')

    const reason = isOwn ? 'own_choice' : 'by_staff'
    return mobile === undefined ? {} : { command: { type: 'end_texts', buyerId, reason } }
  }

  const account = await texts.readAccount()
  if (account === undefined) return refuse(textsNotSetUp)
  if (findRehearsalOf(buyerId) !== undefined) return refuse(noPracticeTexts)
  const written = wish.phone ?? mobile?.number ?? person.phone
  if (!written) return refuse('This person has no phone number.')
  const { cause, number } = await parseMobile(written, account.countries)
  if (number === undefined) return refuse(textCauses[cause])

  const allow = { type: 'allow_texts', buyerId, number, ...(!isOwn && { by: subject }) } as const
  if (mobile?.number === number) {
    if (mobile.stop !== undefined) return refuse(textCauses.stopped)
    if (mobile.hasDeclined && !isOwn) return refuse('This person has turned texts off.')
    return wantsTexts(person) && !wish.phone ? {} : { command: { ...allow, status: mobile.status } }
  }

  if (isOwn || !(await mayVouch(call, person, wish))) return refuse(needsCode)
  return { command: { ...allow, status: (await becomesKey(call, person, wish)) ? 'vouched' : 'alerts_only' } }
}

/** An account in use gets no key that a clerk could have typed. The state machine keeps a vouched number closed once another way is proven. */
async function becomesKey({ cluster }: Call, person: PersonView, { phone }: Wish): Promise<boolean> {
  if (phone !== undefined || person.isPhoneListed === true) return true
  return person.tokensValidAfterMs === 0 && !(await hasActivity(cluster, person))
}

async function mayVouch(call: Call, person: PersonView, { phone, recovers }: Wish): Promise<boolean> {
  if (phone === undefined && person.isPhoneListed) return true
  // The person may have typed the stored number, and nobody has checked it.
  if (phone === undefined && (person.addedBy === undefined || person.tokensValidAfterMs > 0)) return false
  if (recovers) return true

  const staff = identityOf(call)
  return may(staff, 'people.manage') || !(await needsOperator(call.cluster, subjectOf(staff), person.id))
}

/** Resolves with the refusal, if there is one. */
export async function saveConsent(
  { cluster }: Call,
  { command, refusal }: ConsentPlan,
): Promise<HttpAnswer | undefined> {
  if (command === undefined) return refusal
  const reply = await propose(cluster, firstGroup(cluster), command)
  return reply.ok ? undefined : rejectionAnswer(reply)
}
