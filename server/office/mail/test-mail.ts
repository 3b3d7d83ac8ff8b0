/** The handler of the test message. It goes directly, so that staff see the mail server's reply. */
import { layOutMail } from '../../../lib/mail/layout.ts'
import { MailError } from '../../../lib/mail/mail-error.ts'
import type { Mailer } from '../../../lib/mail/mailer.ts'
import type { Clock } from '../../../lib/runtime/clock.ts'
import { DeadlineError, withDeadline } from '../../../lib/runtime/services.ts'
import { reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { jsonAnswer } from '../../engine/http/answers.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import type { MailLinks } from './mail-links.ts'
import { mailNotSetUp } from './routes.ts'

/** Shorter than a client waits. The message goes on afterwards. */
const testWaitMs = 20_000

interface TestMailContext {
  readonly clock: Clock
  readonly mailer: Mailer | undefined
  readonly mailLinks: MailLinks
}

const words = {
  en: {
    test: 'Test message',
    works: 'E-mail works. Links in messages lead to this address, so check that your bidders can open it:',
    open: 'Open the site',
  },
  es: {
    test: 'Mensaje de prueba',
    works:
      'El correo funciona. Los enlaces de los mensajes llevan a esta dirección; comprueba que tus postores pueden abrirla:',
    open: 'Abrir el sitio',
  },
}

export function testMailHandlers(context: TestMailContext) {
  return {
    sendTestMail: (call, { to, language }) => sendTestMail(context, call, to, language),
  } satisfies Partial<Handlers>
}

async function sendTestMail(
  { clock, mailer, mailLinks }: TestMailContext,
  { cluster }: Call,
  to: string,
  language: keyof typeof words,
): Promise<HttpAnswer> {
  if (mailer === undefined) return jsonAnswer(200, { sent: false, reason: mailNotSetUp })
  const { settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  const { organisationName: organisation } = settings
  const { test: subject, works, open } = words[language]
  const blocks = [works, mailLinks.baseUrl, { button: open, url: `${mailLinks.baseUrl}/` }]
  try {
    const work = mailer.sendInTurn('test', async () => ({
      ...layOutMail({ language, organisation, subject, blocks }),
      to,
      fromName: organisation,
    }))
    await withDeadline({ work, deadlineMs: testWaitMs, what: 'the test message', clock })
    return jsonAnswer(200, { sent: true })
  } catch (error) {
    if (error instanceof DeadlineError) {
      const reason = `The mail server has not confirmed the message after ${testWaitMs / 1_000} s. It may still arrive. Some hosting companies block outgoing SMTP.`
      return jsonAnswer(200, { sent: false, reason })
    }
    if (!(error instanceof MailError)) throw error
    return jsonAnswer(200, { sent: false, reason: error.message })
  }
}
