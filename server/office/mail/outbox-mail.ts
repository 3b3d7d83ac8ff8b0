/** Turns an outbox entry into e-mail notices for the queue. A notice has no address: the notifier looks that up at delivery. */

import type { SubjectId } from '../../../protocol/ids.ts'
import { buildMailMessage, type MailMessage } from '../../../protocol/mail.ts'
import { isLetterMail, isMailKind, mayReceiveMail } from '../../../protocol/mail-kinds.ts'
import { type OutboxEntry, reads } from '../../../state-cluster/index.ts'
import { listEarlierBidders } from '../../engine/jobs/corrections.ts'
import type { OutboxFacts } from '../../engine/jobs/outbox-facts.ts'
import type { OutboxContext } from '../../engine/jobs/published-entries.ts'
import type { OutboxMail } from '../../engine/jobs/publisher.ts'
import type { MailLinks } from './mail-links.ts'
import { mayLeaveSale } from './practice-mail.ts'

/** `findLinks` returns nothing while no mail server is configured. No e-mail is published then. */
export function createOutboxMail(findLinks: () => MailLinks | undefined): OutboxMail {
  return {
    prefetch(entries, facts) {
      if (findLinks() === undefined) return
      for (const { kind, recipient } of entries)
        if (recipient !== undefined && isMailKind(kind)) void facts.person(recipient)
    },
    prepare: (context, ...entry) => prepareMail(context, findLinks(), ...entry),
  }
}

async function* prepareMail(
  context: OutboxContext,
  mailLinks: MailLinks | undefined,
  entry: OutboxEntry,
  timeline: number,
  facts: OutboxFacts,
): AsyncGenerator<MailMessage> {
  const { groupId } = context
  const { kind, auctionId: about, atMs, position, price } = entry
  if (mailLinks === undefined || !isMailKind(kind)) return
  const payUrl = kind === 'INVOICE' && about !== undefined ? mailLinks.buildPayUrl(about) : undefined
  for await (const recipient of listRecipients(context, entry)) {
    if (kind !== 'DONOR_THANKS' && !mayReceiveMail(await facts.person(recipient), kind)) continue
    if (!(await mayLeaveSale(context.cluster, about, await facts.person(recipient)))) continue
    // The list of invitations exists only with the feature `one_account`, and ends when the address changes.
    const invited = kind === 'INVITATION' ? await facts.person(recipient) : undefined
    const email = invited?.invitations && invited.email
    yield buildMailMessage(
      { timeline, groupId, position },
      {
        ...{ kind, recipient, atMs, ...mailLinks.buildFor(recipient) },
        ...(about !== undefined && { about }),
        ...(payUrl !== undefined && { payUrl }),
        ...(email && { invitationKey: mailLinks.signInvitation({ buyerId: recipient, email, atMs }) }),
        ...(isLetterMail(kind) && { seq: entry.seq ?? 0 }),
        ...(kind === 'REMINDER' && {
          payUrls: await buildPayUrls(context, mailLinks, about ?? '', recipient),
        }),
        ...((kind === 'WON_AUCTION' || kind === 'WIN_REPRICED') && price !== undefined && { price }),
      },
    )
  }
}

/** Only servers have the key for these links, so they are made here and not at delivery. */
async function buildPayUrls(
  { cluster }: OutboxContext,
  mailLinks: MailLinks,
  bookId: string,
  payerId: SubjectId,
) {
  const { invoices } = await cluster.read(reads.invoices, { bookId, payerId, after: 0, limit: 100 })
  const open = invoices.filter(({ balance }) => balance > 0)
  return Object.fromEntries(open.map(({ id }) => [id, mailLinks.buildPayUrl(id)]))
}

/** A correction names no recipient. It goes to everyone who bid before it. */
async function* listRecipients(
  { cluster }: OutboxContext,
  { auctionId, kind, recipient }: OutboxEntry,
): AsyncGenerator<SubjectId> {
  const isSale = kind === 'CONDITIONS_CORRECTED'
  if (!isSale && kind !== 'LOT_CORRECTED') {
    if (recipient !== undefined) yield recipient
  } else if (auctionId !== undefined)
    for await (const { bidderId } of listEarlierBidders(cluster, { id: auctionId, isSale })) yield bidderId
}
