/** Shows and checks the organiser's words in a sale's invitations, which the notifier reads at delivery. Source: docs/internals/spec.md GUEST11. */

import type { HttpBodyOf } from '../../../../protocol/http/http-bodies.ts'
import type { HttpQueryOf } from '../../../../protocol/http/http-queries.ts'
import type { LetterBody } from '../../../../protocol/office/billing/letters.ts'
import { type BillingBookView, reads } from '../../../../state-cluster/index.ts'
import { jsonAnswer } from '../../../engine/http/answers.ts'
import { invalid } from '../../../engine/http/call-parts.ts'
import type { Call } from '../../../engine/http/route.ts'
import type { HttpAnswer } from '../../../engine/transport/socket.ts'

const standardSubjects = { en: 'You are invited to {sale}', es: 'Te invitamos a {sale}' }

export const isInvitation = ({ params }: Call): boolean => params['kind'] === 'invitation'

/** Staff invite each guest themselves, so the letter has no recipients. */
export async function showInvitation(
  { cluster, query }: Call<HttpQueryOf<'letter'>>,
  { currency, id: bookId }: BillingBookView,
): Promise<HttpAnswer> {
  const { wording } = await cluster.read(reads.letter, { bookId, kind: 'invitation' })
  return jsonAnswer(200, {
    ...(wording ?? { subject: standardSubjects[query.language ?? 'en'], text: '' }),
    standard: wording === undefined,
    currency,
    recipients: [],
  } satisfies LetterBody)
}

export function refuseAmount(wording: HttpBodyOf<'setLetter'>): HttpAnswer | undefined {
  const field = (['subject', 'text'] as const).find((name) => wording[name].includes('{amount}'))
  return field && invalid(`${field} may use only {name} and {sale} in an invitation`)
}
