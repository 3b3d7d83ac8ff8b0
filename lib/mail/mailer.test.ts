import { afterEach, beforeEach, expect, it } from 'vitest'
import { type MailServer, startMailServer } from '../../tests/support/mail-server.ts'
import { configSection, describeConfig, loadConfig } from '../runtime/config.ts'
import { layOutMail } from './layout.ts'
import { createMailer, type Mailer } from './mailer.ts'
import { mailRule, mailSettings } from './settings.ts'

let server: MailServer
beforeEach(async () => {
  server = await startMailServer()
})
afterEach(() => server.close())

const connect = (timeoutMs?: number) =>
  createMailer({ smtpUrl: server.url, mailFrom: 'bids@auction.example' }, timeoutMs) as Mailer
const plain = { to: 'ana.ruiz@example.org', ...layOutMail({ language: 'en', subject: 'Hi', blocks: [] }) }

it('keeps names with markup, line breaks and any script as text', async () => {
  const name = '李 <b>"Ана"</b>\r\nBcc: eve@example.org'
  const content = layOutMail({ language: 'es', name, organisation: name, subject: name, blocks: [name] })
  await connect().send({ ...content, to: plain.to, toName: name, fromName: name })
  const { parsed, html, subject } = await server.next(plain.to)
  const line = name.replace('\r\n', ' ')
  expect(server.attempts).toEqual([plain.to])
  expect(subject).toBe(line)
  expect(parsed.to).toMatchObject({ value: [{ name: line, address: plain.to }] })
  expect(parsed.headers.has('bcc')).toBe(false)
  expect(html).toContain('Hola, 李 &#60;b&#62;')
  expect(html).not.toContain('<b>')
})

it.each([
  [451, true],
  [550, false],
])('reports reply %i without the address', async (status, retryable) => {
  server.reply = () => status
  const error = await connect()
    .send(plain)
    .catch((error) => error)
  expect(error).toMatchObject({ status, retryable })
  expect(error.message).toContain(`${status} [address] Recipient address rejected`)
})

it('treats a silent or absent server as a temporary failure', async () => {
  server.reply = () => new Promise(() => {})
  await expect(connect(200).send(plain)).rejects.toMatchObject({ retryable: true, message: /not respond/ })
  await server.close()
  await expect(connect().send(plain)).rejects.toMatchObject({ retryable: true, message: /not connect/ })
})

it('never prints the password', () => {
  const sections = { mail: configSection('mail', mailSettings, [mailRule]) }
  const load = (url: string, from = 'Gala <a@b.example>') =>
    loadConfig(sections, { env: { MARTILLO_SMTP_URL: url, MARTILLO_MAIL_FROM: from } })
  expect(JSON.stringify(describeConfig(sections, load('smtp://u:hunter2@host')))).not.toContain('hunter2')
  expect(() => load('http://u:hunter2@host')).toThrow(/^MARTILLO_SMTP_URL must look like(?!.*hunter2)/)
  expect(() => load('smtp://host', '')).toThrow('set MARTILLO_MAIL_FROM')
})
