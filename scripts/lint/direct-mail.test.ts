/**
 * Only sign-in mail, tests and alarms go directly to the mail server. All other mail goes through the outbox, so that a failure
 * is retried and listed. Code needs the type `Mailer` to send, so each file that names it is listed here with its reason.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'

const root = join(import.meta.dirname, '../..')

const senders = {
  'it is the end of the durable path': ['services/notifier/mail/channel.ts'],
  'sign-in mail holds a secret that must not be stored, and its reader can ask again': [
    'server/engine/auth/code-mail.ts',
    'server/office/people/sign-in/email-sign-in.ts',
    'server/office/people/sign-in/staff-routes.ts',
  ],
  "staff wait for the mail server's reply to a test": [
    'deployment/settings/trials.ts',
    'server/office/mail/test-mail.ts',
  ],
  'an alarm must leave while the state cannot be written': ['deployment/alarms/alarm-mail.ts'],
}

/** These create the mailer or pass it on. */
const wiring = ['lib/mail/mailer.ts', 'server/office/index.ts', 'services/notifier/index.ts']

/** The mailer itself. */
const transport = ['lib/mail/connection-pool.ts', 'lib/mail/mailer.ts']

const namesMailer = /\b(create)?Mailer\b/
const callsMailer =
  /mailer(\(\))?[?!]?\s*\.(send|sendInTurn)\b|import\('nodemailer'\)|from 'nodemailer'|new ConnectionPool\b/i

function listSources(): { readonly path: string; readonly source: string }[] {
  const folders = ['cmd', 'deployment', 'lib', 'server', 'services']
  return folders
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map(
        (name) => `${folder}/${name.replaceAll('\\', '/')}`,
      ),
    )
    .filter((path) => path.endsWith('.ts') && !/\.test\.ts$|\/testing\//.test(path))
    .map((path) => ({ path, source: readFileSync(join(root, path), 'utf8') }))
}

const sources = listSources()
const listMatching = (pattern: RegExp): string[] =>
  sources
    .filter(({ source }) => pattern.test(source))
    .map(({ path }) => path)
    .sort()
const sendingFiles = Object.values(senders).flat()

it('WARN5 only the listed files can send mail; other code queues it, and reads `MailerStatus`', () => {
  expect(listMatching(namesMailer)).toEqual([...sendingFiles, ...wiring].sort())
})

it('WARN5 only the listed senders call the mailer', () => {
  expect(listMatching(callsMailer)).toEqual([...sendingFiles, ...transport].sort())
})
