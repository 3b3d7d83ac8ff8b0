/** HTTP handlers that invite, list and remove staff. */
import { isolate, layOutMail } from '../../../../lib/mail/layout.ts'
import type { Mailer } from '../../../../lib/mail/mailer.ts'
import type { Logger } from '../../../../lib/runtime/logger.ts'
import type { HttpBodyOf } from '../../../../protocol/http-bodies.ts'
import { isId, type SubjectId } from '../../../../protocol/ids.ts'
import type { StaffInvitedBody, StaffListBody, StaffRole } from '../../../../protocol/sign-in.ts'
import { reads } from '../../../../state-cluster/index.ts'
import {
  featureOffAnswer,
  isFeatureOn,
  isPeopleOn,
  peopleOffAnswer,
} from '../../../engine/access/features.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { identityOf, senderOf } from '../../../engine/http/call-parts.ts'
import { buyerIdOf } from '../../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { saleStaffHandlers } from './sale-staff-routes.ts'
import { createLink, type LinkContext, respondWithLink } from './sign-in-links.ts'

const invitationDays = 7
/** How long the response waits for the mail server. It contains the link either way. */
const mailWaitMs = 5_000

interface StaffContext extends LinkContext {
  readonly logger: Logger
  readonly mailer: Mailer | undefined
  /** Applies the latest revocations to this server. */
  readonly revoked: () => Promise<void>
}

export const grantFor = (holder: SubjectId, role: StaffRole) => ({
  holder,
  roles: role === 'operator' ? (['operator', 'seller'] as const) : [role],
  lifeMs: invitationDays * 86_400_000,
})

const readStaff = async ({ cluster }: Call) =>
  (await isPeopleOn(cluster)) ? cluster.read(reads.invitedStaff, {}) : []

const findMember = async (call: Call) => (await readStaff(call)).find(({ id }) => id === call.params['id'])

export function staffHandlers(context: StaffContext) {
  return {
    inviteStaff: (call, body) => inviteStaff(context, call, body),
    listStaff: async (call) => {
      const staff = (await readStaff(call)).map(({ invitedAtMs, ...member }) => ({
        ...member,
        invitedAt: invitedAtMs,
      }))
      return jsonAnswer(200, { staff } satisfies StaffListBody)
    },
    createStaffSignInLink: async (call) => {
      const member = await findMember(call)
      if (member === undefined)
        return problemAnswer('not_found', { detail: 'there is no such member of staff' })
      return respondWithLink(context, call, grantFor(member.id, member.role))
    },
    ...saleStaffHandlers,
    revokeGuestLinks: (call) => revokeGuestLinks(context, call),
    removeStaff: (call) => removeStaff(context, call),
  } satisfies Partial<Handlers>
}

async function inviteStaff(
  context: StaffContext,
  call: Call,
  body: HttpBodyOf<'inviteStaff'>,
): Promise<HttpAnswer> {
  const { cluster } = context
  if (!(await isPeopleOn(call.cluster))) return peopleOffAnswer()
  if (body.role === 'bookkeeper' && !(await isFeatureOn(cluster, 'staff_jobs')))
    return featureOffAnswer('staff_jobs')
  const id = `staff:${buyerIdOf(identityOf(call).subject, call.requestId, JSON.stringify(body))}` as SubjectId
  const by = senderOf(call, undefined)
  const reply = await cluster.propose(firstGroup(cluster), { type: 'add_staff', id, ...body, by })
  if (!reply.ok) return problemAnswer(reply.code, { detail: 'the staff list is full: remove someone first' })
  const link = await createLink(context, call, grantFor(id, body.role))
  if (!('url' in link)) return link
  // Mail scanners open links and run their scripts, so this form of the link makes the page wait for a button.
  const mailed = await mailInvitation(context, body, `${link.url}/confirm`)
  return jsonAnswer(201, { id, ...link, mailed } satisfies StaffInvitedBody)
}

async function mailInvitation(
  { clock, cluster, logger, mailer }: StaffContext,
  { name, email }: HttpBodyOf<'inviteStaff'>,
  url: string,
): Promise<boolean> {
  if (mailer === undefined || email === undefined) return false
  const { organisationName } = (await cluster.read(reads.house, { groupId: firstGroup(cluster) })).settings
  const content = layOutMail({
    language: 'en',
    organisation: organisationName,
    name,
    subject: `Join the staff of ${isolate(organisationName ?? 'the auction')}`,
    blocks: [
      `Open this link on the device that you will work with. It works once, within ${invitationDays} days.`,
      { button: 'Sign in', url },
      'Later, or on another device, sign in with this e-mail address. We will send you a code to type.',
    ],
  })
  const sent = mailer.send({ ...content, to: email, toName: name, fromName: organisationName }).then(
    () => true,
    (error: Error) => {
      logger.warn('staff_invitation_not_sent', { reason: error.message })
      return false
    },
  )
  return new Promise((resolve) => {
    const cancel = clock.setTimer(mailWaitMs, () => resolve(false))
    void sent.then(resolve).finally(cancel)
  })
}

async function revokeGuestLinks({ cluster, revoked }: StaffContext, call: Call): Promise<HttpAnswer> {
  const issuer = call.params['id'] as SubjectId
  if (!isId(issuer)) return problemAnswer('not_found')
  if (!(await isFeatureOn(cluster, 'staff_jobs'))) return featureOffAnswer('staff_jobs')
  await cluster.propose(firstGroup(cluster), { type: 'revoke_links', issuer, by: senderOf(call, undefined) })
  await revoked()
  return { status: 204, headers: {}, body: '' }
}

/** Revokes first, so that a failure leaves the person on the list and the request can be retried. */
async function removeStaff({ cluster, revoked }: StaffContext, call: Call): Promise<HttpAnswer> {
  const member = await findMember(call)
  if (member !== undefined) {
    const [groupId, by] = [firstGroup(cluster), senderOf(call, undefined)]
    const reply = await cluster.propose(groupId, { type: 'revoke_tokens', subject: member.id, by })
    if (!reply.ok)
      return problemAnswer(reply.code, {
        detail: "too many subjects have revoked tokens: revoke everyone's tokens first",
      })
    await cluster.propose(groupId, { type: 'remove_staff', id: member.id, by })
    await revoked()
  }
  return { status: 204, headers: {}, body: '' }
}
