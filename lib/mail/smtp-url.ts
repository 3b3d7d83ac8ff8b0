/** Reads MARTILLO_SMTP_URL. Every option in its query is either honoured or refused. The names are nodemailer's. */
import { z } from 'zod'
import { isLoopback } from '../runtime/networks.ts'

const flag = z.stringbool({ truthy: ['true'], falsy: ['false'], error: 'must be true or false' })
const whole = (max: number) => {
  const error = `must be a whole number from 1 to ${max}`
  return z.string().regex(/^\d+$/, error).transform(Number).pipe(z.number().min(1, error).max(max, error))
}
const hostName = z.string().regex(/^([a-z\d][a-z\d.-]{0,252}|\[[\w.:]+\])$/i, 'must be a host name')

const options = z
  .object({
    name: hostName,
    secure: flag,
    requireTLS: flag,
    ignoreTLS: flag,
    'tls.servername': hostName,
    authMethod: z.enum(['PLAIN', 'LOGIN', 'CRAM-MD5'], 'must be PLAIN, LOGIN or CRAM-MD5'),
    pool: z.literal('true', 'can only be true'),
    maxConnections: whole(32),
    maxMessages: whole(1_000_000),
    rateLimit: whole(100_000),
    rateDelta: whole(3_600_000),
  })
  .partial()

export interface SmtpServer {
  readonly host: string
  readonly port: number
  /** TLS from the start, instead of STARTTLS. */
  readonly secure: boolean
  readonly requireTLS: boolean
  readonly ignoreTLS: boolean
  readonly tls: { readonly rejectUnauthorized: boolean; readonly servername?: string }
  readonly auth?: { readonly user: string; readonly pass: string; readonly method?: string }
  /** The name in the EHLO greeting. */
  readonly name?: string
  readonly maxConnections: number
  /** Messages after which a connection is replaced. */
  readonly maxMessages: number
  /** The least time between the starts of two messages. */
  readonly intervalMs: number
}

const malformed =
  'must look like smtp://user:password@host:587 or smtps://user:password@host, with special characters in the password percent-encoded'

/** Returns the server, or why the URL is refused. The reason quotes no part of the URL that could be a password. */
export function parseSmtpUrl(value: string): SmtpServer | string {
  const url = readUrl(value)
  if (url === undefined) return malformed
  const names = [...url.searchParams.keys()]
  const known = Object.keys(options.shape)
  if (names.some((name) => !known.includes(name)))
    return `has an unknown option after "?". The options are ${known.join(', ')}`
  if (new Set(names).size < names.length) return 'has the same option twice'
  const { data, error } = options.safeParse(Object.fromEntries(url.searchParams))
  if (data === undefined)
    return `has an invalid option: ${error.issues.map(({ path, message }) => `${path.join('')} ${message}`).join('; ')}`

  const host = url.hostname.replace(/^\[(.*)\]$/, '$1')
  const { secure = url.protocol === 'smtps:' || url.port === '465', ignoreTLS = false } = data
  const user = decodeURIComponent(url.username)
  const pass = decodeURIComponent(url.password)
  // A password never crosses a network unencrypted. Local relays usually have self-signed certificates.
  const isPasswordExposed = user !== '' && !isLoopback(host)
  if (!secure && url.protocol === 'smtps:') return 'cannot have secure=false with smtps://. Use smtp://'
  if (ignoreTLS && (secure || data.requireTLS)) return 'cannot have ignoreTLS=true while it also asks for TLS'
  if (isPasswordExposed && !secure && (ignoreTLS || data.requireTLS === false))
    return 'cannot turn TLS off, because its password would cross the network unencrypted'
  if (data.authMethod !== undefined && user === '') return 'needs a user name for authMethod'
  if (data.rateDelta !== undefined && data.rateLimit === undefined) return 'needs rateLimit for rateDelta'
  const servername = data['tls.servername']
  return {
    host,
    port: Number(url.port || (secure ? 465 : 587)),
    secure,
    requireTLS: data.requireTLS ?? isPasswordExposed,
    ignoreTLS,
    tls: { rejectUnauthorized: !isLoopback(host), ...(servername && { servername }) },
    ...(user !== '' && { auth: { user, pass, ...(data.authMethod && { method: data.authMethod }) } }),
    ...(data.name && { name: data.name }),
    // Microsoft 365 refuses a fourth connection.
    maxConnections: data.maxConnections ?? 3,
    maxMessages: data.maxMessages ?? 100,
    intervalMs: data.rateLimit === undefined ? 0 : (data.rateDelta ?? 1_000) / data.rateLimit,
  }
}

function readUrl(value: string): URL | undefined {
  try {
    const url = new URL(value)
    // Throws for a stray percent sign.
    decodeURIComponent(`${url.username}:${url.password}`)
    const { protocol, hostname, pathname, hash } = url
    return /^smtps?:$/.test(protocol) && hostname !== '' && pathname.length <= 1 && hash === ''
      ? url
      : undefined
  } catch {
    return undefined
  }
}
