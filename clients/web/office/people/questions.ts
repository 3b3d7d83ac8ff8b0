/** What staff are asked when a change to one person reaches somebody else. */
import type { PersonBody } from '../../../../protocol/office/guests.ts'
import { isSamePhone } from '../../../../protocol/office/same-guest.ts'
import type { App } from '../../base/app.ts'
import { isFeatureOn } from '../../base/features.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { tGuests } from '../../staff/house-words.ts'
import { useIsOperator } from '../../staff/parts.tsx'

export const nameSharers = ({ sharedPaddle }: PersonBody): string =>
  sharedPaddle?.names.join(', ') || tGuests`another guest`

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

type Saved = Pick<PersonBody, 'email' | 'phone'>

function describeLostWay(
  { email, emailStatus, name, phone, texts }: PersonBody,
  saved: Saved,
): string | undefined {
  if (email !== undefined && emailStatus === 'verified' && saved.email?.toLowerCase() !== email.toLowerCase())
    return t`The address is changed, but somebody has signed in as ${name} with ${email}. If that was the wrong person, sign them out and check their bids.`
  if (phone !== undefined && texts !== undefined && !isSamePhone(phone, saved.phone ?? ''))
    return t`The number is changed. If a stranger may have signed in as ${name} with ${phone}, sign them out and check their bids.`
  return undefined
}

/** Follows a change of address or number. With the feature `right_phone`, the change has already ended those sessions. */
export function useSignOutOffer(): (before: PersonBody, saved: Saved) => Promise<void> {
  const app = useApp()
  const isOperator = useIsOperator()
  const isAutomatic = isFeatureOn('right_phone')
  return async (before, saved) => {
    const question = isOperator && !isAutomatic && describeLostWay(before, saved)
    if (question && (await app.ask(question, t`Sign out all their devices`)))
      await app.http.revokeTokens({ subject: before.id })
  }
}
