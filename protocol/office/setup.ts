/** Setting up mail, texts, cards and the backup from the office. Secrets appear only in requests. See docs/operating/setup.md. */
import { z } from 'zod'
import { email, language, phone } from '../values/contact-fields.ts'

const line = z
  .string()
  .min(1)
  .max(2_048)
  .refine((value) => !/[\p{Cc}\p{Cs}]/u.test(value), 'must be one line of text')
const dryRun = z.boolean().exactOptional().describe('Only tests the settings, and changes nothing')

const mailFields = {
  host: z.string().regex(/^[A-Za-z0-9][A-Za-z0-9.-]{0,252}$/, 'must be a name such as smtp.example.org'),
  port: z.int().min(1).max(65_535).describe('465 uses TLS from the start, and any other port STARTTLS'),
  user: line.exactOptional(),
  from: line.describe('The sender, such as `Spring Gala <bids@example.org>`'),
  dailyQuota: z.int().min(1).max(100_000_000).exactOptional(),
}

export const accountSidShape = /^AC[0-9a-fA-F]{32}$/
export const senderShape = /^(\+\d{7,15}|MG[0-9a-fA-F]{32})$/

const pageUrl = z
  .url({ protocol: /^https?$/, error: 'must be an address that starts with https://' })
  .max(500)

const textFields = {
  accountSid: z.string().regex(accountSidShape, 'must be AC and 32 more characters'),
  from: z
    .string()
    .regex(senderShape, 'must be a number such as +12025550143, or the SID of a Messaging Service'),
  countries: z
    .array(z.string().regex(/^[A-Z]{2}$/, 'must be a country code such as US'))
    .min(1)
    .max(250)
    .describe('Texts go only to these. A number without a country code belongs to the first'),
  perDay: z.int().min(10).max(1_000_000).exactOptional().describe('All texts in 24 hours'),
  perNumber: z.int().min(3).max(500).exactOptional().describe('Alerts to one number in 24 hours'),
  perSecond: z.int().min(1).max(1_000).exactOptional().describe('Segments that the sender carries'),
  privacyUrl: pageUrl.exactOptional().describe('The consent form links to this privacy notice'),
  termsUrl: pageUrl.exactOptional().describe('The consent form links to these terms'),
}

const backupFields = {
  location: line.describe('The full path of a folder, or `s3://bucket/prefix`'),
  endpoint: line.exactOptional().describe('The address of an S3-compatible store. Default: AWS'),
  region: z
    .string()
    .regex(/^[A-Za-z0-9-]{1,63}$/, 'must be a region such as us-east-1')
    .exactOptional(),
  accessKeyId: line.exactOptional(),
  recipient: line.exactOptional().describe('The public key (`age1…`) that encrypts every backup'),
}

const setupPart = z.enum(['mail', 'cards', 'backup', 'texts'])
export type SetupPart = z.infer<typeof setupPart>

export const setupBodies = {
  setUpMail: z.strictObject({
    ...mailFields,
    password: line.exactOptional().describe('Default: the saved one, if host, port and user are unchanged'),
    testTo: email.describe('Receives the test message'),
    language: language.exactOptional(),
    dryRun,
  }),
  setUpTexts: z.strictObject({
    ...textFields,
    authToken: line.exactOptional().describe('Default: the saved one, if accountSid is unchanged'),
    testTo: phone.describe('Receives the test message'),
    language: language.exactOptional(),
    dryRun,
  }),
  setUpCards: z.strictObject({
    key: line.exactOptional().describe("Stripe's secret key. Default: the saved one"),
    dryRun,
  }),
  setUpBackup: z.strictObject({
    ...backupFields,
    secretAccessKey: line
      .exactOptional()
      .describe('Default: the saved one, if endpoint and accessKeyId are unchanged'),
    dryRun,
  }),
  turnOffSetup: z.strictObject({ part: setupPart }),
}

const standing = {
  on: z.boolean(),
  fixed: z.boolean().describe("The server's own settings decide, so the office cannot change this part"),
  fixedFields: z
    .array(z.string())
    .exactOptional()
    .describe("Single fields that the server's settings decide"),
}

/** 200 of GET /house/setup and of every change. */
export const setupStatus = z.strictObject({
  mail: z
    .strictObject({ ...mailFields, host: z.string() })
    .partial()
    .extend(standing),
  cards: z.strictObject({
    ...standing,
    mode: z.enum(['test', 'live']).exactOptional(),
    webhook: z.boolean().describe('Without a webhook, Martillo finds payments by asking Stripe'),
    ordersNeedRestart: z.boolean().exactOptional().describe('After-sale orders still use the previous key'),
  }),
  backup: z.strictObject(backupFields).partial().extend(standing),
  texts: z.strictObject(textFields).partial().extend(standing),
})
export type SetupStatus = z.infer<typeof setupStatus>
