/** How responses describe a person's text messages. */
import { findTextState } from '../../../protocol/office/text-kinds.ts'
import type { TextDetails } from '../../../protocol/office/texts.ts'
import type { PersonView } from '../../../state-cluster/index.ts'

export function describeTexts(person: Pick<PersonView, 'closedWays' | 'mobile'>): TextDetails {
  const texts = findTextState(person)
  if (texts === undefined || person.mobile === undefined) return {}

  const { consent, failure, number, reply } = person.mobile
  return {
    texts,
    textNumber: number,
    ...(person.closedWays && { closedWays: [...person.closedWays] }),
    ...(failure && texts === 'failing' && { textFailure: failure }),
    ...(reply && { textReply: { at: reply.atMs, text: reply.text } }),
    ...(consent && { textConsent: { at: consent.atMs, ...(consent.by && { recordedBy: consent.by }) } }),
  }
}
