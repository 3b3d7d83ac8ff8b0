/** Text messages: the bodies of their routes. See docs/operating/texts.md. */
import { z } from 'zod'
import { language, phone } from '../values/contact-fields.ts'
import { count, instantMs, list, subjectId } from '../values/fields.ts'
import { typedCode } from './sign-in.ts'
import { type ShownTextCause, shownTextCauses, type TextCause, textCauses, textStates } from './text-kinds.ts'

const flag = z.boolean({ error: 'must be true or false' })
const cause = z.enum(Object.keys(textCauses) as [TextCause, ...TextCause[]])

const alerts = flag
  .exactOptional()
  .describe(
    "With a buyer's token, in both requests: the code confirms the caller's own number, and records their consent to texts",
  )

export const textBodies = {
  startTextSignIn: z.object({ phone, alerts, language: language.exactOptional() }),
  checkTextCode: z.object({
    phone,
    code: typedCode,
    alerts,
    signOutOthers: flag.exactOptional().describe("Ends the account's sessions on all other devices"),
  }),
}

export const textSignInStarted = z.strictObject({
  digits: z.int().describe('The length of a code'),
  phone: z.string().describe('The number in international form'),
  failure: cause
    .exactOptional()
    .describe('Why no code was sent. Without `alerts`, it never depends on whether the number is known'),
})
export type TextSignInStartedBody = z.infer<typeof textSignInStarted>

/** Part of the responses that describe a person. All are absent until the person or staff confirm a number. */
export const textDetails = {
  texts: z
    .enum(textStates)
    .exactOptional()
    .describe('`stopped`: they replied STOP. `failing`: the latest text did not arrive'),
  textNumber: z.string().exactOptional().describe('Where texts go, in international form'),
  closedWays: list(z.enum(['email', 'phone']))
    .exactOptional()
    .describe('These sign nobody in until the person, signed in another way, confirms them with a code'),
  textFailure: cause.exactOptional().describe('Why the latest text did not arrive'),
  textReply: z
    .strictObject({ at: instantMs, text: z.string() })
    .exactOptional()
    .describe('The latest reply from that number, apart from STOP and START'),
  textConsent: z
    .strictObject({ at: instantMs, recordedBy: subjectId.exactOptional() })
    .exactOptional()
    .describe('When they agreed to texts, and the member of staff who recorded that, if any'),
}
export type TextDetails = z.infer<z.ZodObject<typeof textDetails>>

const failure = z.strictObject({
  at: instantMs,
  cause: z.enum(Object.keys(shownTextCauses) as [ShownTextCause, ...ShownTextCause[]]),
  reason: z.string().describe('The cause in English, and what to do about it'),
  errorCode: count.exactOptional().describe("Twilio's own code"),
  buyerId: subjectId.exactOptional(),
  name: z.string().exactOptional(),
})

const share = z.strictObject({ used: count, limit: count })

const forecast = z.strictObject({
  saleTitle: z.string(),
  guests: count,
  texts: count,
  segments: count,
  perDayNeeded: count.exactOptional().describe('Present if the daily limit is lower than this'),
  perSecondNeeded: count.exactOptional().describe("Present if the sender's rate is lower than this"),
  carrierCap: count
    .exactOptional()
    .describe("T-Mobile's daily segments for a small US sender. Present if the sale needs more"),
})
export type TextForecast = z.infer<typeof forecast>

/** 200 of GET /texts. */
export const textStatus = z.strictObject({
  configured: z.boolean(),
  webhookUrl: z
    .string()
    .exactOptional()
    .describe('Where Twilio reports deliveries and replies. Absent if it cannot reach this deployment'),
  shares: z
    .strictObject({ alerts: share, codes: share, newCodes: share })
    .exactOptional()
    .describe('The texts of the last 24 hours'),
  problem: failure
    .exactOptional()
    .describe(
      "A failure that concerns everybody, until a text gets through, or a carrier's daily cap, until it ends",
    ),
  failures: list(failure).describe('The latest 100, newest first'),
  replies: list(z.strictObject({ at: instantMs, text: z.string(), buyerId: subjectId, name: z.string() }))
    .exactOptional()
    .describe('The latest reply of up to 100 guests, newest first'),
  forecast: forecast.exactOptional().describe('An estimate for the coming sale with the most guests'),
})
export type TextStatus = z.infer<typeof textStatus>
