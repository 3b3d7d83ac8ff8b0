/** What staff are asked when a change to one person reaches somebody else. */
import type { PersonBody } from '../../../../protocol/office/guests.ts'
import type { App } from '../../base/app.ts'
import { t } from '../../base/text.ts'
import { tGuests } from '../../staff/house-words.ts'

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
