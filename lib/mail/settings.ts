/** Mail settings. Servers and notifiers both declare them, and need the same values. */
import parseAddresses from 'nodemailer/lib/addressparser'
import { type ConfigOf, text } from '../runtime/config.ts'

export const mailSettings = {
  smtpUrl: {
    is: text()
      .refine(
        isSmtpUrl,
        'must look like smtp://user:password@host:587 or smtps://user:password@host, with special characters in the password percent-encoded',
      )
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
} as const

export type MailConfig = ConfigOf<typeof mailSettings>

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

function isSmtpUrl(value: string): boolean {
  try {
    const { protocol, hostname, pathname, hash, username, password } = new URL(value)
    // Throws for a stray percent sign.
    decodeURIComponent(`${username}:${password}`)
    return /^smtps?:$/.test(protocol) && hostname !== '' && pathname.length <= 1 && hash === ''
  } catch {
    return false
  }
}
