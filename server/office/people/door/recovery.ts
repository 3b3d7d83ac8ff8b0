/**
 * Gives a guest their account back at the desk, after a stranger has come in through a mistyped address or number.
 *
 * Source: docs/internals/spec.md WAY5.
 */
import { parseMobile } from '../../../../lib/texts/numbers.ts'
import { type PersonView, reads } from '../../../../state-cluster/index.ts'
import { firstGroup } from '../../../engine/access/revoked.ts'
import { identityOf } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import { mayTakeBack } from '../../directory/account-use.ts'
import type { Texts } from '../../texts/texts.ts'

const words = {
  en: 'Staff have removed this number from an account. If the account is yours, tell the organiser now.',
  es: 'El personal ha quitado este teléfono de una cuenta. Si la cuenta es tuya, avisa al organizador cuanto antes.',
}

/** Whether these changes replace the only proven way into a record, and the caller may do that without being an operator. */
export async function isRecovery(
  call: Call,
  texts: Texts,
  person: PersonView,
  changes: Partial<Pick<PersonView, 'name' | 'email' | 'phone'>>,
): Promise<boolean> {
  const { cluster } = call
  const { emailStatus, mobile, tokensValidAfterMs } = person
  if (tokensValidAfterMs === 0 || changes.name !== undefined) return false

  if (mobile?.status === 'verified') {
    // Without an account, the owner of the number could not be told.
    const account = await texts.readAccount()
    if (account === undefined || emailStatus === 'verified' || changes.phone === undefined) return false
    if ((await parseMobile(changes.phone, account.countries)).number === mobile.number) return false
  }
  if (emailStatus === 'verified' && changes.email === undefined) return false
  return await mayTakeBack(cluster, identityOf(call), person)
}

/** The text names nobody, because the number may be a stranger's. Staff see a failure among the other failed texts. */
export async function tellOldNumber(
  { cluster }: Call,
  texts: Texts,
  { id, language = 'en', mobile }: PersonView,
): Promise<void> {
  const account = await texts.readAccount()
  if (account === undefined || mobile?.status !== 'verified' || mobile.stop !== undefined) return

  const { settings } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  const body = [settings.organisationName, words[language]].filter(Boolean).join(': ')
  await texts.send(account, { kind: 'code', to: mobile.number, body, buyerId: id })
}
