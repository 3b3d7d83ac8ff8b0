/** Handlers for invitations, the list of mail failures, and unsubscribing. */

import type { MailerStatus } from '../../../lib/mail/mailer.ts'
import { judgeReach } from '../../../lib/runtime/reach.ts'
import type { HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import { type AuctionId, type GroupId, isId, type ServerId, type SubjectId } from '../../../protocol/ids.ts'
import { type MailStatus, mailEndpoint, signInCodeKind } from '../../../protocol/office/mail.ts'
import { findMailObstacle } from '../../../protocol/office/mail-kinds.ts'
import { textCauses, wantsTexts } from '../../../protocol/office/text-kinds.ts'
import { belongsTo } from '../../../protocol/sales/practice.ts'
import {
  type Cluster,
  isBlocked,
  type PersonView,
  reads,
  type SaleView,
} from '../../../state-cluster/index.ts'
import type { CodeFailure } from '../../engine/auth/code-mail.ts'
import type { ServerConfig } from '../../engine/config.ts'
import { jsonAnswer, problemAnswer, rejectionAnswer } from '../../engine/http/answers.ts'
import { identityOf, propose } from '../../engine/http/call-parts.ts'
import { showPlainPage } from '../../engine/http/plain-page.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { Notifications } from '../../engine/jobs/notification-routes.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readPeople } from '../directory/contacts.ts'
import { maySeePerson } from '../directory/person-access.ts'
import { planConsent, saveConsent } from '../texts/consent.ts'
import type { Texts } from '../texts/texts.ts'
import type { MailLinks } from './mail-links.ts'
import { listPersonMessages } from './person-messages.ts'
import { readMailProgress } from './progress.ts'
import { requestMail } from './request-mail.ts'
import type { RetryAllMail } from './retry-all.ts'
import { markOperatorsMail } from './seller-notices.ts'

const failuresListed = 100
export const mailNotSetUp =
  'E-mail is not set up. Open Settings in the office, or set MARTILLO_SMTP_URL and MARTILLO_MAIL_FROM.'

interface MailContext {
  readonly config: ServerConfig
  readonly cluster: Cluster
  readonly emailSignIn: { listFailures(): readonly CodeFailure[] }
  readonly mailer: MailerStatus | undefined
  readonly mailLinks: MailLinks
  readonly texts: Texts
  readonly notifications: Notifications | undefined
}

const words = {
  en: {
    unsubscribe: 'Unsubscribe',
    question:
      'Stop e-mail about your bids, including outbid and won notices? Sign-in codes, invoices, receipts and payment requests will still arrive.',
    unsubscribed: 'You are unsubscribed',
    undo: 'You can turn e-mail on again on your account page.',
  },
  es: {
    unsubscribe: 'Darse de baja',
    question:
      '¿Quieres dejar de recibir correos sobre tus pujas, incluidos los avisos de puja superada y de lote ganado? Seguirás recibiendo los códigos de acceso, las facturas, los recibos y las solicitudes de pago.',
    unsubscribed: 'Te has dado de baja',
    undo: 'Puedes volver a activar el correo en la página de tu cuenta.',
  },
}

const interestWords = {
  en: {
    question:
      'Stop messages about new auctions that match your interests? All other e-mail will still arrive.',
    undo: 'You get no more messages about your interests. To get them again, save your interests on your account page.',
  },
  es: {
    question:
      '¿Quieres dejar de recibir mensajes sobre subastas nuevas que coincidan con tus intereses? Seguirás recibiendo el resto del correo.',
    undo: 'Ya no recibirás mensajes sobre tus intereses. Para volver a recibirlos, guarda tus intereses en la página de tu cuenta.',
  },
}

const firstGroup = (cluster: Cluster): GroupId => cluster.groups[0] as GroupId
const refuse = (detail: string): HttpAnswer => problemAnswer('terms_invalid', { detail })

/** Errors of the state nodes and of the queue have a code. */
function explainOutage(error: unknown): HttpAnswer {
  if (!(error instanceof Error && 'code' in error)) throw error
  return problemAnswer('unavailable', { detail: error.message })
}

export function mailHandlers(context: MailContext, retryAll: RetryAllMail) {
  let status: Promise<MailStatus['failures']> | undefined

  /** Concurrent requests share a visit, because a visit hides the dead letters of a queue from others. */
  function readFailures(): Promise<MailStatus['failures']> {
    status ??= listFailures(context, retryAll.latest?.running !== true).finally(() => {
      status = undefined
    })
    return status
  }

  return {
    inviteBuyer: (call, body, sale) => invite(context, call, body, sale),

    async showMail() {
      const { mailer } = context
      const inbox = context.notifications?.demoInbox?.list()
      if (mailer === undefined)
        return jsonAnswer(200, { configured: false, failures: [], ...(inbox && { inbox }) })

      // Read first, so that a run which ends meanwhile is not reported with a list that leaves out its failures.
      const retry = retryAll.latest && { ...retryAll.latest }
      try {
        const failures = await readFailures()
        const { quota } = mailer.queue
        const { pause, waiting } = readMailProgress(mailer, context.notifications)
        return jsonAnswer(200, {
          configured: true,
          from: mailer.from,
          waiting,
          ...(pause && { paused: { cause: pause.problem, reason: pause.reason, since: pause.sinceMs } }),
          ...(quota && { quota }),
          ...(retry && { retry }),
          failures,
          ...(inbox && { inbox }),
        } satisfies MailStatus)
      } catch (error) {
        return explainOutage(error)
      }
    },

    listPersonMessages(call) {
      const { pause } = readMailProgress(context.mailer, context.notifications)
      const delivery = context.mailer && { pausedSinceMs: pause?.sinceMs, listFailures: readFailures }
      return listPersonMessages(call, delivery).then(
        (messages) => jsonAnswer(200, { messages }),
        explainOutage,
      )
    },

    showMailSending: () => showSending(context),

    async retryMail() {
      if (context.mailer === undefined) return refuse(mailNotSetUp)
      await status?.catch(() => undefined)
      const run = retryAll.start()
      return run === undefined
        ? problemAnswer('overloaded', { detail: 'the dead letters are in use: try again' })
        : jsonAnswer(200, run)
    },

    showUnsubscribe: (call) => unsubscribe(context, call, false),
    unsubscribe: (call) => unsubscribe(context, call, true),
  } satisfies Partial<Handlers>
}

function explainNoMail({ mailer }: MailContext, person: PersonView): string | undefined {
  if (mailer === undefined) return mailNotSetUp
  const obstacle = findMailObstacle(person, 'INVITATION')
  if (obstacle === 'unsubscribed') return 'This person has unsubscribed from e-mail.'
  return obstacle && 'This person has no e-mail address.'
}

async function invite(
  context: MailContext,
  call: Call,
  { saleId, texts }: HttpBodyOf<'inviteBuyer'>,
  sale: SaleView | undefined,
): Promise<HttpAnswer> {
  const { cluster, config } = context
  const buyerId = call.params['id'] as SubjectId
  if (!isId(buyerId)) return problemAnswer('not_found')
  const identity = identityOf(call)
  const [person] = await readPeople(call.cluster, [buyerId])
  if (person === undefined || !(await maySeePerson(call.cluster, identity, buyerId)))
    return problemAnswer('not_found', { detail: 'there is no such person among those you may see' })
  if (sale?.stage === 'draft') return refuse('This sale is a draft. Publish it before you send invitations.')
  if (!belongsTo(buyerId, saleId))
    return refuse('A practice sale invites only its own guests, and they are invited to no other sale.')

  if (await isBlocked(call.cluster, buyerId, saleId))
    return refuse(
      'This person, or somebody who shares their paddle, is blocked or was refused. Unblock or approve them first.',
    )

  const isLandline = wantsTexts(person) && person.mobile?.failure === 'number'
  const noConsent = isLandline
    ? refuse(textCauses.number)
    : await saveConsent(call, await planConsent(context.texts, call, person, { texts }))
  const byText = context.texts.isOn && noConsent === undefined && (texts ?? wantsTexts(person))
  const noMail = explainNoMail(context, person)
  if (noMail !== undefined && !byText) return noConsent ?? refuse(noMail)

  const reply = await requestMail(call, {
    kind: 'INVITATION',
    serverId: config.serverId as ServerId,
    buyerId,
    ...(saleId !== undefined && { about: saleId }),
    ...markOperatorsMail(call),
  })
  if (!reply.ok) return rejectionAnswer(reply)
  // An invited guest must still exist on the day of the sale.
  await propose(cluster, firstGroup(cluster), { type: 'keep_buyer', buyerId })
  return jsonAnswer(200, { queued: true, ...(byText && { byText }) })
}

function showSending({ mailer, mailLinks: { baseUrl }, notifications, texts }: MailContext): HttpAnswer {
  const localUrl = (mailer || texts.isOn) && judgeReach(baseUrl) !== 'internet' ? baseUrl : undefined
  const { pause } = readMailProgress(mailer, notifications)
  return jsonAnswer(200, { localUrl, pausedBy: pause?.problem, quota: mailer?.queue.quota })
}

async function listFailures(
  { cluster, emailSignIn, mailer, notifications }: MailContext,
  withDeadLetters: boolean,
): Promise<MailStatus['failures']> {
  const found = readMailProgress(mailer, notifications).retried.map((mail) => ({ ...mail, retrying: true }))
  const visit = withDeadLetters ? notifications?.visitDeadLetters(() => 'keep') : undefined
  for await (const { letter } of visit ?? [])
    if (letter.endpoint === mailEndpoint)
      found.push({ ...letter, recipient: letter.signers?.at(-1) ?? letter.recipient, retrying: false })
  const codes = emailSignIn
    .listFailures()
    .map((failure) => ({ ...failure, id: `code:${failure.recipient}`, kind: signInCodeKind }))
  const latest = [...found, ...codes].sort((a, b) => b.atMs - a.atMs).slice(0, failuresListed)
  const ids = latest.map(({ recipient }) => recipient as SubjectId).filter(isId)
  const staff = codes.length === 0 ? [] : await cluster.read(reads.invitedStaff, {})
  const names = new Map([...staff, ...(await readPeople(cluster, ids))].map(({ id, name }) => [id, name]))
  for (const { kind, recipient } of latest) {
    const lot =
      kind === 'DONOR_THANKS'
        ? await cluster.read(reads.staffTerms, { auctionId: recipient as AuctionId })
        : undefined
    if (lot !== undefined)
      names.set(recipient as SubjectId, new Map(lot.private).get('donor') ?? lot.terms.title)
  }
  return latest.flatMap(({ id, kind, recipient, reason, atMs: at, retrying }) => {
    const buyerId = recipient as SubjectId
    const name = names.get(buyerId)
    return name === undefined ? [] : [{ id, kind, buyerId, name, reason, at, retrying }]
  })
}

/** Mail scanners open links, so a GET only shows the button. */
async function unsubscribe({ cluster, mailLinks }: MailContext, call: Call, isConfirmed: boolean) {
  const buyerId = call.params['id'] as SubjectId
  const stops = isId(buyerId) ? mailLinks.readUnsubscribeKey(buyerId, call.params['key'] ?? '') : undefined
  if (stops === undefined)
    return problemAnswer('not_found', {
      detail: 'This link is not valid. Turn e-mail off on your account page.',
    })

  const person = await call.cluster.read(reads.person, { buyerId })
  const language = person?.language ?? 'en'
  const text = { ...words[language], ...(stops === 'interests' && interestWords[language]) }
  const isSubscribed = stops === 'interests' ? person?.interestNotices : person?.mailOptOut === false
  if (isSubscribed && !isConfirmed) {
    const form = `<form method="post"><button name="List-Unsubscribe" value="One-Click">${text.unsubscribe}</button></form>`
    return showPlainPage(language, text.unsubscribe, text.question, form)
  }

  // The only possible refusal is for a buyer who was removed meanwhile, and who gets no mail either.
  if (isSubscribed && stops === 'interests')
    await propose(cluster, firstGroup(cluster), { type: 'set_interest_notices', buyerId, isOn: false })
  else if (isSubscribed)
    await propose(cluster, firstGroup(cluster), { type: 'change_buyer', buyerId, mailOptOut: true })
  return showPlainPage(language, text.unsubscribed, text.undo, '')
}
