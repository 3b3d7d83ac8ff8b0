import { expect, onTestFinished, test } from 'vitest'
import { layOutMail } from '../../../lib/mail/layout.ts'
import { createMailer, type Mail } from '../../../lib/mail/mailer.ts'
import type { MailConfig } from '../../../lib/mail/settings.ts'
import { systemClock } from '../../../lib/runtime/clock.ts'
import { createLogger } from '../../../lib/runtime/logger.ts'
import { startMailServer } from '../../../tests/support/mail-server.ts'
import { DemoInbox } from './demo-inbox.ts'

const writeTo = (to: string, subject = 'Outbid'): Mail => ({
  ...layOutMail({ language: 'en', name: 'Sam', subject, blocks: ['<b>Bid again</b>'] }),
  id: `${to} ${subject}`,
  to,
})

test('TOUR3 the inbox keeps the latest 20 messages of each address, and a retried one once', () => {
  const inbox = new DemoInbox(systemClock)
  inbox.keep(writeTo('ana@demo.invalid'))
  for (let number = 1; number <= 25; number += 1) inbox.keep(writeTo('Sam@Demo.invalid', String(number)))
  inbox.keep(writeTo('Sam@Demo.invalid', '25'))

  const kept = inbox.list()
  expect(kept).toHaveLength(21)
  expect(kept[0]).toMatchObject({
    to: 'sam@demo.invalid',
    subject: '25',
    blocks: ['Hello Sam,', '<b>Bid again</b>'],
  })
  expect(kept.slice(-2)).toMatchObject([{ subject: '6' }, { to: 'ana@demo.invalid' }])
})

test('TOUR3 a demo with a mail server sends all mail except that of its inbox', async () => {
  const server = await startMailServer(0, { hideSTARTTLS: true })
  const inbox = new DemoInbox(systemClock)
  const config = { smtpUrl: server.loginUrl, mailFrom: 'bids@auction.example' } as MailConfig
  const logger = createLogger({ level: 'warn', role: 'server', destination: { write: () => true } })
  const mailer = createMailer(config, { clock: systemClock, logger, dataFolder: '', inbox })
  onTestFinished(async () => {
    await mailer?.close()
    await server.close()
  })

  await mailer?.send(writeTo('sam@demo.invalid', 'Kept'))
  await mailer?.send(writeTo('sam@demo.invalid.example', 'Sent'))
  expect(inbox.list()).toMatchObject([{ subject: 'Kept' }])
  expect(server.messages).toMatchObject([{ subject: 'Sent' }])
})
