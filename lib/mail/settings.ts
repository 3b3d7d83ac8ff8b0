/** Mail settings. Servers and notifiers both declare them, and need the same values. */
import parseAddresses from 'nodemailer/lib/addressparser'
import { type ConfigOf, integer, text } from '../runtime/config.ts'
import { parseSmtpUrl } from './smtp-url.ts'

export const mailSettings = {
  smtpUrl: {
    is: text()
      .superRefine((url, context) => {
        const server = parseSmtpUrl(url)
        if (typeof server === 'string') context.addIssue(server)
      })
      .optional(),
    secret: true,
    doc: 'Mail server: smtp://user:password@host:587 (STARTTLS) or smtps://user:password@host (TLS). Setting it turns on e-mail. Set it on servers and notifiers',
  },
  mailFrom: {
    is: text()
      .refine(
        (value) => parseSender(value) !== undefined,
        'must be one address, such as bids@example.org or "Spring Gala <bids@example.org>"',
      )
      .optional(),
    doc: 'Sender of all e-mail, such as "Spring Gala <bids@example.org>". Required with smtpUrl',
  },
  mailDailyQuota: {
    is: integer(1, 100_000_000).optional(),
    doc: 'Messages that this process may send in 24 hours. Invitations and notices wait once 60% are used, and invoices at 90%, which keeps the rest for sign-in codes. Notices of matching auctions get at most 20%. Default: no limit',
  },
} as const

export type MailConfig = ConfigOf<typeof mailSettings> & {
  /** The account is another member's, and may work only on that machine, as a local relay does. */
  readonly isMailInherited?: boolean
}

export const mailRule = {
  reason: 'MARTILLO_SMTP_URL needs a sender; set MARTILLO_MAIL_FROM too',
  holds: (config: MailConfig): boolean => config.smtpUrl === undefined || config.mailFrom !== undefined,
}

export function parseSender(value: string): { name: string; address: string } | undefined {
  const [first, ...others] = parseAddresses(value, { flatten: true })
  const address = first?.address ?? ''
  if (others.length > 0 || /\p{Cc}/u.test(value) || !/^[^\s@]+@[^\s@]+$/.test(address)) return undefined
  return { name: first?.name ?? '', address }
}
