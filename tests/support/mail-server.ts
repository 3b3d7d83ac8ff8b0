/** An SMTP server on loopback for tests. It offers STARTTLS with a self-signed certificate, and can be slow, refuse mail or limit an account as providers do. */
import type { AddressInfo } from 'node:net'
import { type ParsedMail, simpleParser } from 'mailparser'
import { SMTPServer, type SMTPServerOptions } from 'smtp-server'
import { until } from './until.ts'

export interface ReceivedMail {
  /** The envelope's recipient. */
  readonly to: string
  readonly subject: string
  readonly text: string
  readonly html: string
  readonly parsed: ParsedMail
}

export interface MailServer {
  readonly url: string
  /** The settings that make Martillo use this server. */
  readonly env: { MARTILLO_SMTP_URL: string; MARTILLO_MAIL_FROM: string }
  readonly messages: ReceivedMail[]
  /** The recipient of every attempt, refused ones included. */
  readonly attempts: string[]
  /** `url` with a user name and password. */
  readonly loginUrl: string
  /** The EHLO name of every login, refused ones included. */
  readonly logins: string[]
  /** Logins and messages beyond these numbers get Gmail's replies. Default: no limit. */
  readonly limits: { logins: number; messages: number }
  /** Chooses the reply to a recipient: 250, 451 or 550. Return a promise to be slow. */
  reply: (to: string) => number | Promise<number>
  /** Waits for a message to this address, and returns the first one that matches and was not returned before. */
  next(to: string, subject?: RegExp): Promise<ReceivedMail>
  close(): Promise<void>
}

const refuse = (responseCode: number, text: string): Error => Object.assign(new Error(text), { responseCode })

export async function startMailServer(port = 0, options: SMTPServerOptions = {}): Promise<MailServer> {
  const returned = new Set<ReceivedMail>()
  const smtp = new SMTPServer({
    authOptional: true,
    disableReverseLookup: true,
    logger: false,
    closeTimeout: 1,
    allowInsecureAuth: true,
    onAuth({ username }, { hostNameAppearsAs }, done) {
      if (server.logins.push(hostNameAppearsAs) <= server.limits.logins) done(null, { user: username })
      else done(refuse(454, '4.7.0 Too many login attempts, please try again later.'))
    },
    async onRcptTo({ address }, _session, done) {
      server.attempts.push(address)
      const responseCode = await server.reply(address)
      if (responseCode === 250) done()
      else if (responseCode === 552) done(refuse(responseCode, '5.2.2 Mailbox full'))
      else
        done(
          refuse(
            responseCode,
            `${Math.floor(responseCode / 100)}.1.1 <${address}>: Recipient address rejected`,
          ),
        )
    },
    onData(stream, { envelope }, done) {
      const recipients = envelope.rcptTo.map(({ address }) => address)
      simpleParser(stream).then((parsed) => {
        if (server.messages.length >= server.limits.messages)
          return done(refuse(550, '5.4.5 Daily user sending limit exceeded.'))
        const { subject = '', text = '', html } = parsed
        for (const to of recipients) server.messages.push({ to, subject, text, html: html || '', parsed })
        done()
      }, done)
    },
    ...options,
  })
  // A sender that is killed resets its connection.
  smtp.on('error', () => {})
  await new Promise<void>((resolve) => smtp.listen(port, '127.0.0.1', resolve))
  const url = `smtp://127.0.0.1:${(smtp.server.address() as AddressInfo).port}`
  const server: MailServer = {
    url,
    env: { MARTILLO_SMTP_URL: url, MARTILLO_MAIL_FROM: 'bids@auction.example' },
    loginUrl: url.replace('//', '//gala:hunter2@'),
    logins: [],
    limits: { logins: Number.POSITIVE_INFINITY, messages: Number.POSITIVE_INFINITY },
    messages: [],
    attempts: [],
    reply: () => 250,
    async next(to, subject = /^/) {
      const find = () =>
        server.messages.find((mail) => mail.to === to && subject.test(mail.subject) && !returned.has(mail))
      await until(`a message to ${to} with subject ${subject}`, () => find() !== undefined)
      const mail = find() as ReceivedMail
      returned.add(mail)
      return mail
    },
    close: () => new Promise((resolve) => smtp.close(resolve)),
  }
  return server
}
