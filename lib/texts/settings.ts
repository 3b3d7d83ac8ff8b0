/** The settings of text messages. Servers and notifiers both declare them, and need the same values. */
import { accountSidShape, senderShape } from '../../protocol/office/setup.ts'
import { type ConfigOf, integer, isHttpUrl, list, text } from '../runtime/config.ts'

/** The rate is that of a toll-free number. The daily limit covers a sale of 400 guests. */
export const textDefaults = { perDay: 5_000, perNumber: 40, perSecond: 3 }

export const textSettings = {
  twilioAccountSid: {
    is: text().regex(accountSidShape, 'must be AC and 32 more characters').optional(),
    doc: "Twilio's account SID. Setting it turns on text messages. Set it on servers and notifiers",
  },
  twilioAuthToken: {
    is: text().optional(),
    secret: true,
    doc: "The account's auth token. Required with twilioAccountSid",
  },
  twilioUrl: {
    is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
    doc: "Address of Twilio's API. Default: https://api.twilio.com",
  },
  textsFrom: {
    is: text().regex(senderShape, 'must be a number such as +12025550143, or begin with MG').optional(),
    doc: 'Sender of all texts: a Twilio number such as +12025550143, or the SID of a Messaging Service. Required with twilioAccountSid',
  },
  textsCountries: {
    is: list((code) => /^[A-Z]{2}$/.test(code), 'must be country codes such as US,CA').optional(),
    doc: 'Countries to which texts may go, such as US,CA. A number without a country code belongs to the first. Required with twilioAccountSid',
  },
  textsPerDay: {
    is: integer(10, 1_000_000).optional(),
    doc: "Texts that the whole deployment may send in 24 hours: 70% for alerts, 20% for guests' codes, and 10% for codes to new numbers. Default: 5000",
  },
  textsPerNumber: {
    is: integer(3, 500).optional(),
    doc: 'Alerts that one number may get in 24 hours. Default: 40',
  },
  textsPerSecond: {
    is: integer(1, 1_000).optional(),
    doc: 'Segments per second that the sender carries. Alerts beyond that wait in Martillo, the most urgent first. Default: 3',
  },
  textsPrivacyUrl: {
    is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
    doc: 'Your privacy notice, to which the consent form for texts links',
  },
  textsTermsUrl: {
    is: text().refine(isHttpUrl, 'must be an http or https address').optional(),
    doc: 'Your terms for texts, to which the consent form links',
  },
} as const

export type TextConfig = ConfigOf<typeof textSettings>

export const textRule = {
  reason:
    'MARTILLO_TWILIO_ACCOUNT_SID needs MARTILLO_TWILIO_AUTH_TOKEN, MARTILLO_TEXTS_FROM and MARTILLO_TEXTS_COUNTRIES',
  holds: (config: TextConfig): boolean =>
    config.twilioAccountSid === undefined || findTextAccount(config) !== undefined,
}

export interface TextAccount {
  readonly accountSid: string
  readonly authToken: string
  readonly from: string
  readonly countries: readonly string[]
  readonly perDay: number
  readonly perNumber: number
  /** Segments that the sender carries. */
  readonly perSecond: number
  readonly url: string
}

/** `undefined` while texts are not set up. */
export function findTextAccount(config: TextConfig): TextAccount | undefined {
  const { textsCountries: countries = [], textsFrom: from } = config
  const { twilioAccountSid: accountSid, twilioAuthToken: authToken } = config
  if (!accountSid || !authToken || !from || countries.length === 0) return undefined
  return {
    accountSid,
    authToken,
    from,
    countries,
    perDay: config.textsPerDay ?? textDefaults.perDay,
    perNumber: config.textsPerNumber ?? textDefaults.perNumber,
    perSecond: config.textsPerSecond ?? textDefaults.perSecond,
    url: (config.twilioUrl ?? 'https://api.twilio.com').replace(/\/$/, ''),
  }
}
