/** Request and response bodies for e-mail sign-in, sign-in links and staff. */

import { z } from 'zod'
import { webhooksToCheck } from '../http/webhooks-to-check.ts'
import { nameLengthMax } from '../limits.ts'
import { email } from '../values/contact-fields.ts'
import { count, instantMs, line, list, saleId, subjectId } from '../values/fields.ts'
import { asId, matchOnly } from '../values/named-person.ts'
import { jobs } from './sale-staff.ts'

const codeError = 'must be the digits from the e-mail or text'
/** People paste codes with spaces and hyphens, and some keyboards type full-width digits. */
export const typedCode = z
  .string({ error: codeError })
  .max(64, { error: codeError })
  .transform((text) => text.normalize('NFKC').replace(/[\s\p{Pd}\p{Cf}]/gu, ''))
  .refine((code) => /^\d{6,8}$/.test(code), { error: codeError })

const staffRole = z
  .enum(['operator', 'seller', 'volunteer', 'bookkeeper'], {
    error: 'must be operator, seller, volunteer or bookkeeper',
  })
  .describe(
    'An operator works on every sale. A seller works on their own sales and those in which they have a job. A volunteer has only their jobs. A bookkeeper reads all money, and changes nothing',
  )
export type StaffRole = z.infer<typeof staffRole>

export const signInBodies = {
  startEmailSignIn: z.object({ email }),
  finishEmailSignIn: z.object({ email, code: typedCode }),
  createSignInLink: z.object({}),
  createBuyerSignInLink: z.object({
    saleId: saleId
      .exactOptional()
      .describe(
        "The only sale in which a clerk's link works. Default: the person's newest sale. An operator's link works everywhere, unless the person is checked in to this sale",
      ),
  }),
  setSaleStaff: z.object({ jobs, asId, dryRun: matchOnly }),
  inviteStaff: z.object({
    name: line(nameLengthMax),
    email: email.exactOptional(),
    role: staffRole
      .exactOptional()
      .describe('Default: `volunteer`, who may do only the jobs that they are given in a sale'),
  }),
  signOutStaff: z.object({
    saleId: saleId.exactOptional().describe('For a manager: the sale in which the person has a job'),
  }),
}

export const emailSignInStarted = z.strictObject({
  digits: z
    .int()
    .describe('The length of a code. The response is the same whether or not the address is known'),
})
export type EmailSignInStartedBody = z.infer<typeof emailSignInStarted>

export const signedInAccount = z.strictObject({ token: z.string(), id: subjectId, name: z.string() })
export type SignedInAccount = z.infer<typeof signedInAccount>

const accountChoice = z.strictObject({
  id: subjectId,
  name: z.string(),
  isListed: z.boolean().describe('Staff entered this record'),
  isFromSeller: z
    .boolean()
    .exactOptional()
    .describe('An independent seller entered this record. Choosing it lets that seller see its details'),
  hasActivity: z.boolean().describe('The record has bids, purchases, pledges, consignments or a saved card'),
  paddle: count.exactOptional().describe('In the newest sale'),
  saleTitle: z.string().exactOptional(),
})
export type AccountChoice = z.infer<typeof accountChoice>

export const accountChoices = {
  choices: list(accountChoice)
    .exactOptional()
    .describe('Everybody who has the address, if there is a choice'),
  proof: z
    .string()
    .exactOptional()
    .describe('Comes with `choices`, for POST /sign-in/email/choose. Keep it as secret as a token'),
}

export const emailSignedIn = signedInAccount.extend({
  ...accountChoices,
  staff: signedInAccount
    .exactOptional()
    .describe('The staff account, if the address belongs to both a buyer and a member of staff'),
})
export type EmailSignedInBody = z.infer<typeof emailSignedIn>

export const signInLink = z.strictObject({
  url: z
    .string()
    .describe('Signs one browser in. Based on MARTILLO_PUBLIC_URL, or else on the address of this request'),
  code: z.string().describe('The last part of the URL, for POST /sign-in/redeem'),
  expiresAt: instantMs,
})
export type SignInLinkBody = z.infer<typeof signInLink>

const staffMember = z.strictObject({
  id: subjectId,
  name: z.string(),
  email: z.string().exactOptional(),
  role: staffRole,
  invitedAt: instantMs,
})
export type StaffMemberBody = z.infer<typeof staffMember>

export const staffList = z.strictObject({ staff: list(staffMember) })
export type StaffListBody = z.infer<typeof staffList>

export const staffInvited = signInLink.extend({
  id: subjectId,
  mailed: z.boolean().describe('Whether the mail server accepted a message with the link'),
})
export type StaffInvitedBody = z.infer<typeof staffInvited>

const named = z.strictObject({ id: subjectId, name: z.string() })

export const staffSetUp = z.strictObject({
  sales: list(z.strictObject({ id: saleId, title: z.string(), isOwn: z.boolean() })).describe(
    'The sales that they created or have a job in. These stay',
  ),
  staff: list(named).describe('Staff for whom they made a sign-in link. A removal ends those sessions'),
  tokens: list(z.string()).describe('The subjects for which they issued tokens. A removal ends those tokens'),
  guestLinks: count.describe('Guests for whom they made a sign-in link. A removal ends those sessions'),
  guestsWithAddress: list(named).describe(
    'Other people to whom they gave their own e-mail address. A removal deletes that address, and signs those people out',
  ),
  siteWebhooks: webhooksToCheck,
})
export type StaffSetUpBody = z.infer<typeof staffSetUp>
