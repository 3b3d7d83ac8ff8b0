/** HTTP handlers that invite and list staff. */
import { isolate, layOutMail } from '../../../../lib/mail/layout.ts'
import type { Mailer } from '../../../../lib/mail/mailer.ts'
import type { Logger } from '../../../../lib/runtime/logger.ts'
import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { SubjectId } from '../../../../protocol/ids.ts'
import { orderedNameKey } from '../../../../protocol/office/same-guest.ts'
import type { StaffInvitedBody, StaffListBody, StaffRole } from '../../../../protocol/office/sign-in.ts'
import { reads } from '../../../../state-cluster/index.ts'
import { firstGroup, invitedPrefix } from '../../../engine/access/revoked.ts'
import { jsonAnswer, problemAnswer } from '../../../engine/http/answers.ts'
import { senderOf } from '../../../engine/http/call-parts.ts'
import { buyerIdOf } from '../../../engine/http/derived-ids.ts'
import type { Call, Handlers } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'
import { saleStaffHandlers } from './sale-staff-routes.ts'
import { createLink, type LinkContext, respondWithLink } from './sign-in-links.ts'
import {
  findMember,
  noSuchMember,
  readStaff,
  type StaffAccessContext,
  staffAccessHandlers,
} from './staff-access.ts'

const invitationDays = 7
/** How long the response waits for the mail server. It contains the link either way. */
const mailWaitMs = 5_000

interface StaffContext extends LinkContext, StaffAccessContext {
  readonly logger: Logger
  readonly mailer: Mailer | undefined
}

const tokenRoles = {
  operator: ['operator', 'seller'],
  seller: ['seller'],
  volunteer: ['seller'],
  bookkeeper: ['bookkeeper'],
} as const

export const grantFor = (holder: SubjectId, role: StaffRole) => ({
  holder,
  roles: tokenRoles[role],
  lifeMs: invitationDays * 86_400_000,
})

export function staffHandlers(context: StaffContext) {
  return {
    inviteStaff: (call, body) => inviteStaff(context, call, body),
    listStaff: async (call) => {
      const staff = (await readStaff(call)).map(({ hasDefaultRole: _, invitedAtMs, ...member }) => ({
        ...member,
        invitedAt: invitedAtMs,
      }))
      return jsonAnswer(200, { staff } satisfies StaffListBody)
    },
    createStaffSignInLink: async (call) => {
      const member = await findMember(call)
      if (member === undefined) return noSuchMember()
      return respondWithLink(context, call, grantFor(member.id, member.role))
    },
    ...saleStaffHandlers(context),
    ...staffAccessHandlers(context),
  } satisfies Partial<Handlers>
}

async function inviteStaff(
  context: StaffContext,
  call: Call,
  body: HttpBodyOf<'inviteStaff'>,
): Promise<HttpAnswer> {
  const { cluster } = context
  const member = { ...body, role: body.role ?? 'volunteer' }
  const by = senderOf(call, undefined)

  // An address signs only one member in. Two volunteers without an address may well have the same name.
  const sharing = (await readStaff(call)).filter(({ email }) => email !== undefined && email === member.email)
  const known = sharing.find(
    ({ name, role }) => role === member.role && orderedNameKey(name) === orderedNameKey(member.name),
  )
  if (known === undefined && sharing[0] !== undefined)
    return problemAnswer('likely_duplicate', {
      detail: `${sharing[0].name} is already on the staff with this address, as ${sharing[0].role}. To change a name or a role, remove them first. For somebody else, give another address or none`,
    })

  const id =
    known?.id ??
    ((invitedPrefix + buyerIdOf(by.subject, call.requestId, JSON.stringify(member))) as SubjectId)
  const reply = await cluster.propose(firstGroup(cluster), {
    type: 'add_staff',
    id,
    ...member,
    by,
  })
  if (!reply.ok) return problemAnswer(reply.code, { detail: 'the staff list is full: remove someone first' })
  const link = await createLink(context, call, grantFor(id, member.role))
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
