/**
 * Decides how a person can be reached. The bidder's prompt, the staff's lists and the reports of mailings all ask here.
 *
 * Source: docs/internals/spec.md REACH1.
 */

import { chunk } from 'es-toolkit'
import { readPages } from '../../../lib/runtime/read-pages.ts'
import { subscriptionOf } from '../../../protocol/auctions/web-push.ts'
import type { SubjectId } from '../../../protocol/ids.ts'
import { findMailObstacle, isTextedKind, type MailKind } from '../../../protocol/office/mail-kinds.ts'
import type { MailObstacle, ReachBody, UnreachedPerson } from '../../../protocol/office/reach.ts'
import { mayReceiveTexts } from '../../../protocol/office/text-kinds.ts'
import { findPracticeSale } from '../../../protocol/sales/practice.ts'
import { type Cluster, type PayerView, type PersonView, reads } from '../../../state-cluster/index.ts'
import { seesAllPayers } from '../../engine/access/policy.ts'
import type { Call } from '../../engine/http/route.ts'
import type { Notifications } from '../../engine/jobs/notification-routes.ts'
import { readPeople } from '../directory/contacts.ts'
import { entriesPerRead } from '../directory/directory.ts'
import { describeTexts } from '../directory/text-details.ts'
import type { Texts } from '../texts/texts.ts'
import { mayLeaveSale } from './practice-mail.ts'

/** The ways of sending that this site has. Only alerts and invitations use more than e-mail. */
export interface Channels {
  /** Undefined if no mail server is configured. */
  readonly mailer: unknown
  readonly texts?: Pick<Texts, 'isOn' | 'readAccount'>
  readonly notifications?: Pick<Notifications, 'pushKey'> | undefined
}

interface Message {
  /** `OUTBID` stands for all alerts about a person's bids. */
  readonly kind: MailKind
  /** The sale or the single item. */
  readonly about?: string | undefined
}

/** Has either a channel or an obstacle. */
type Reach = Pick<ReachBody, 'channel' | 'obstacle'>

/** Rejects with `ClusterError`. */
export async function findReach(
  channels: Channels,
  cluster: Cluster,
  person: PersonView | undefined,
  message: Message,
): Promise<Reach> {
  const obstacle = channels.mailer === undefined ? 'no_mail' : await checkMail(cluster, person, message)
  if (obstacle === undefined) return { channel: 'email' }

  if (person === undefined || findPracticeSale(message.about) !== undefined) return { obstacle }
  if (channels.texts?.isOn && isTextedKind(message.kind) && mayReceiveTexts(person))
    return { channel: 'text' }

  const channel = message.kind === 'OUTBID' ? await findAlertChannel(channels, cluster, person) : undefined
  return channel === undefined ? { obstacle } : { channel }
}

async function checkMail(
  cluster: Cluster,
  person: PersonView | undefined,
  { about, kind }: Message,
): Promise<MailObstacle | undefined> {
  const obstacle = findMailObstacle(person, kind)
  if (obstacle !== undefined) return obstacle
  if (!(await mayLeaveSale(cluster, about, person))) return 'practice'
  return person?.bouncedAtMs === undefined ? undefined : 'bounced'
}

async function findAlertChannel(
  { notifications }: Channels,
  cluster: Cluster,
  person: PersonView,
): Promise<Reach['channel']> {
  const { endpoint, endpoints = [] } = (await cluster.read(reads.buyer, { buyerId: person.id })) ?? {}
  const urls = endpoints
    .filter(({ isPaused, kinds }) => !isPaused && (kinds.length === 0 || kinds.includes('OUTBID')))
    .map(({ url }) => url)
    .concat(endpoint ?? [])
  if (notifications?.pushKey !== undefined && urls.some(subscriptionOf)) return 'push'
  return urls.every(subscriptionOf) ? undefined : 'webhook'
}

type Recipient = Pick<PayerView, 'bidderId' | 'paddle'> & Partial<Pick<PayerView, 'disclosure'>>

/** The recipients of a book's invoices and receipts. */
export async function readPayers(cluster: Cluster, bookId: string): Promise<Recipient[]> {
  const pages = await readPages((after: number = 0) => cluster.read(reads.bookPayers, { bookId, after }))
  return pages.flatMap(({ payers }) => payers)
}

/** Lists the recipients whom a message misses, with the details that the caller may see. Rejects with `ClusterError`. */
export async function listUnreached(
  channels: Channels,
  { cluster, identity }: Pick<Call, 'cluster' | 'identity'>,
  recipients: readonly Recipient[],
  message: Message,
): Promise<UnreachedPerson[]> {
  const seesAll = seesAllPayers(identity)

  async function describe(
    { bidderId, disclosure = 'id', paddle }: Recipient,
    person: PersonView | undefined,
  ): Promise<UnreachedPerson[]> {
    const { obstacle } = await findReach(channels, cluster, person, message)
    if (obstacle === undefined) return []

    const shown = seesAll ? 'contact' : disclosure
    const named = {
      bidderId,
      ...(paddle !== undefined && { paddle }),
      ...(person && shown !== 'id' && { name: person.name }),
    }
    if (shown !== 'contact') return [named]

    const table = person?.seats?.find(({ saleId }) => saleId === message.about)?.table
    const texts = person && isTextedKind(message.kind) && describeTexts(person)
    return [
      {
        ...named,
        obstacle,
        ...texts,
        ...(table && { table }),
        ...(person?.phone && { phone: person.phone }),
      },
    ]
  }

  const unreached: UnreachedPerson[] = []
  for (const some of chunk(recipients, entriesPerRead)) {
    const people = await readPeople(
      cluster,
      some.map(({ bidderId }) => bidderId),
    )
    const byId = new Map<SubjectId, PersonView>(people.map((person) => [person.id, person]))
    const found = await Promise.all(some.map((one) => describe(one, byId.get(one.bidderId))))
    unreached.push(...found.flat())
  }
  return unreached
}
