/** Handlers for the status of text messages, and for Twilio's reports. Source: docs/internals/spec.md SMS3, SMS6. */

import type { Clock } from '../../../lib/runtime/clock.ts'
import { divideDailyLimit } from '../../../lib/texts/send.ts'
import { findShownCause, findWebhookUrl, isSigned, readEvent } from '../../../lib/texts/twilio.ts'
import { shownTextCauses } from '../../../protocol/office/text-kinds.ts'
import type { TextStatus } from '../../../protocol/office/texts.ts'
import { reads } from '../../../state-cluster/index.ts'
import { firstGroup } from '../../engine/access/revoked.ts'
import { jsonAnswer, problemAnswer } from '../../engine/http/answers.ts'
import type { Call, Handlers } from '../../engine/http/route.ts'
import type { HttpAnswer } from '../../engine/transport/socket.ts'
import { readPeople } from '../directory/contacts.ts'
import { forecastTexts } from './forecast.ts'
import { findTextProblem } from './problem.ts'
import { createTextLedger, type Texts, textsNotSetUp } from './texts.ts'

/** Far more than the longest reply with all of its fields. */
const eventBytes = 32_768

interface TextContext {
  readonly clock: Clock
  readonly texts: Texts
  readonly mailLinks: { readonly baseUrl: string }
}

export function textHandlers(context: TextContext) {
  return {
    showTexts: async (call) => jsonAnswer(200, await readStatus(context, call)),
    receiveTwilioEvent: (call, body) => receiveEvent(context, call, body),
  } satisfies Partial<Handlers>
}

async function readStatus({ clock, mailLinks, texts }: TextContext, { cluster }: Call): Promise<TextStatus> {
  const account = await texts.readAccount()
  const forecast = await forecastTexts(cluster, clock.nowMs(), account)
  if (account === undefined) return { configured: false, failures: [], ...(forecast && { forecast }) }

  const log = await cluster.read(reads.textLog, {})
  const { failures, repliedIds = [], sent } = log
  const problem = findTextProblem(log, clock.nowMs())
  const people = await readPeople(
    cluster,
    failures.flatMap(({ buyerId }) => buyerId ?? []),
  )
  function describe(failure: (typeof failures)[number]): TextStatus['failures'][number] {
    const { atMs, buyerId, errorCode } = failure
    const cause = findShownCause(failure)
    const person = people.find(({ id, isRetained }) => id === buyerId && !isRetained)
    return {
      at: atMs,
      cause,
      reason: shownTextCauses[cause],
      ...(errorCode !== undefined && { errorCode }),
      ...(person && { buyerId: person.id, name: person.name }),
    }
  }

  const replies = (await readPeople(cluster, repliedIds)).flatMap(({ id, mobile, name }) =>
    mobile?.reply ? { at: mobile.reply.atMs, text: mobile.reply.text, buyerId: id, name } : [],
  )
  const limits = divideDailyLimit(account)
  const measure = (share: keyof typeof limits) => ({ used: sent[share], limit: limits[share] })
  const webhookUrl = findWebhookUrl(account, mailLinks.baseUrl)
  return {
    configured: true,
    ...(webhookUrl && { webhookUrl }),
    shares: { alerts: measure('alerts'), codes: measure('codes'), newCodes: measure('newCodes') },
    ...(problem && { problem: describe(problem) }),
    failures: failures.map(describe).reverse(),
    replies: replies.reverse(),
    ...(forecast && { forecast }),
  }
}

async function receiveEvent(
  { mailLinks, texts }: TextContext,
  { cluster, request }: Call,
  body: Uint8Array,
): Promise<HttpAnswer> {
  const account = await texts.readAccount()
  if (account === undefined) return problemAnswer('not_found', { detail: textsNotSetUp })
  if (body.length > eventBytes) return problemAnswer('body_too_large')

  const form = new URLSearchParams(Buffer.from(body).toString())
  if (!isSigned(account, `${mailLinks.baseUrl}/twilio/webhook`, form, request.header('x-twilio-signature')))
    return problemAnswer('field_invalid', {
      detail: 'X-Twilio-Signature is wrong: check the auth token, and that Twilio calls the public URL',
    })

  const event = readEvent(form)
  if (event?.type === 'keyword') await cluster.propose(firstGroup(cluster), { ...event, type: 'note_stop' })
  if (event?.type === 'reply') await cluster.propose(firstGroup(cluster), { ...event, type: 'note_reply' })
  if (event?.type === 'report') await createTextLedger(cluster).report(event, event.failure)
  return { status: 204, headers: {}, body: '' }
}
