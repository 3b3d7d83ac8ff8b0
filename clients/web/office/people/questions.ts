/** What staff are asked when a change to one person reaches somebody else. */
import type { PersonBody } from '../../../../protocol/office/guests.ts'
import type { App } from '../../base/app.ts'
import { t } from '../../base/text.ts'

export const nameSharers = ({ sharedPaddle }: PersonBody): string =>
  sharedPaddle?.names.join(', ') || t`another guest`

/** Resolves with whether to go on. */
export async function confirmNumber(
  app: App,
  person: PersonBody | undefined,
  number: number | undefined,
): Promise<boolean> {
  if (person?.sharedPaddle === undefined || number === undefined || number === person.sharedPaddle.number)
    return true
  return await app.ask(
    t`${person.name} shares paddle ${person.sharedPaddle.number} with ${nameSharers(person)}. Change it to ${number} for all of them? For separate paddles, unlink them first.`,
    t`Change the shared number`,
  )
}

/** Follows a change of address. Of the staff, only an operator can replace a verified one. */
export async function offerSignOut(
  app: App,
  { email, emailStatus, id, name }: PersonBody,
  typed: string,
): Promise<void> {
  if (email === undefined || emailStatus !== 'verified' || typed.trim().toLowerCase() === email.toLowerCase())
    return
  const question = t`The address is changed, but somebody has signed in as ${name} with ${email}. If that was the wrong person, sign them out and check their bids.`
  if (await app.ask(question, t`Sign out all their devices`)) await app.http.revokeTokens({ subject: id })
}
