/** Writes the part of a push message that only the office knows. Source: docs/internals/spec.md PUSH3. */

import type { NotificationData, PushNote } from '../../../protocol/auctions/notifications.ts'
import { summariseNextStep } from '../../../protocol/office/billing/next-step.ts'
import { formatMoney } from '../../../protocol/values/local-formats.ts'
import type { Cluster } from '../../../state-cluster/index.ts'
import { readPeople } from '../directory/contacts.ts'
import type { MailLinks } from '../mail/mail-links.ts'
import { readNextStep } from './own-bill.ts'

const leads = { en: 'You are in the lead', es: 'Vas ganando' }
const notWon = { en: 'You are not the buyer of this lot', es: 'No se te ha adjudicado este lote' }

/** Rejects with `ClusterError`. */
export async function writePushNote(
  cluster: Cluster,
  links: MailLinks,
  { auction, kind, price, recipient }: NotificationData,
  isLead: boolean,
): Promise<PushNote> {
  const site = links.baseUrl
  if (auction === undefined || (!isLead && kind !== 'WON_AUCTION' && kind !== 'END_OF_AUCTION'))
    return { site }

  const [person] = await readPeople(cluster, [recipient])
  const language = person?.language ?? 'en'
  if (isLead) return { site, heading: leads[language], isLead }
  if (kind === 'END_OF_AUCTION') return { site, heading: notWon[language] }

  const payUrl = links.buildBillUrl(auction.id, recipient)
  const next = await readNextStep(cluster, { about: auction.id, recipient, ...(payUrl && { payUrl }) })
  const amount = price === undefined ? '' : formatMoney(price, auction.currency, language)
  return {
    site,
    text: [amount, summariseNextStep(next, language)].filter(Boolean).join(' · '),
    ...(payUrl && next?.type === 'pay_by_card' && { path: payUrl.slice(site.length) }),
  }
}
