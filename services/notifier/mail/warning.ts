/** Writes the warning about a change to an account. Source: docs/internals/spec.md WARN2. */
import { layOutMail } from '../../../lib/mail/layout.ts'
import type { Mail } from '../../../lib/mail/mailer.ts'
import { warningWords } from '../../../protocol/office/account-warnings.ts'
import type { MailNotice } from '../../../protocol/office/mail.ts'
import type { MailSource } from './source.ts'

/** Returns `undefined` if the warning was sent, replaced or erased. Rejects if the state cannot be reached. */
export async function writeWarning(
  source: MailSource,
  { baseUrl, recipient, seq }: MailNotice,
): Promise<Mail | undefined> {
  const warning = (await source.listWarnings(recipient)).find(({ position }) => position === seq)
  if (warning === undefined) return undefined

  const { change, email: to, language = 'en' } = warning
  const { contactEmail: replyTo, organisationName: organisation } = await source.readOrganisation()
  const content = layOutMail({ language, organisation, baseUrl, ...warningWords[change][language] })
  return { ...content, to, replyTo, fromName: organisation }
}
