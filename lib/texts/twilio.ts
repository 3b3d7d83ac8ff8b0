/** The one adapter for Twilio. Its error messages quote numbers, so only their codes leave this file. */
import { createHmac, timingSafeEqual } from 'node:crypto'
import { type IncomingMessage, request as requestHttp } from 'node:http'
import { request as requestHttps } from 'node:https'
import { json } from 'node:stream/consumers'
import { deburr } from 'es-toolkit'
import { z } from 'zod'
import {
  replyLength,
  type ShownTextCause,
  type TextCause,
  textIdLength,
} from '../../protocol/office/text-kinds.ts'
import { judgeReach } from '../runtime/reach.ts'
import type { TextAccount } from './settings.ts'

/**
 * Twilio's own libraries wait 30 s, and a request that we give up may still send its text. This is a little shorter, because a
 * client also waits 30 s, and the person who asked for a text must see the reason.
 */
const timeoutMs = 25_000

/** A carrier's daily cap. Another attempt on the same day would fail too. */
const capCodes = [30023, 30027]

const errorCodes: Partial<Record<TextCause, readonly number[]>> = {
  credentials: [20003, 20005, 30002],
  sender: [20404, 21212, 21603, 21606, 21659, 21660, 21661, 21701, 21703, 21704],
  unregistered: [30032, 30034],
  trial: [21608],
  unavailable: [20429, 21611, 30017, 30022],
  country: [21408],
  number: [21211, 21614, 30005, 30006],
  stopped: [21610],
  unreachable: [30003],
  filtered: [30004, 30007],
  expired: [30001, 30036],
  other: capCodes,
}

export interface TextFailure {
  readonly cause: TextCause
  readonly errorCode?: number
  /** No response came, so the text may have been sent. */
  readonly isUncertain?: true
}

export interface OutgoingText {
  readonly to: string
  readonly body: string
  /** Twilio drops the text if it is still queued after this long. */
  readonly validSeconds: number
  /** The deployment's public URL, for the delivery report. */
  readonly baseUrl?: string
}

export type TextOutcome =
  /** With a `sid`, Twilio reports on that text. Without one, the request itself failed. */
  | { readonly failure: TextFailure; readonly sid?: string }
  | { readonly failure?: undefined; readonly sid: string; readonly isDelivered: boolean }

const responseBody = z.object({
  sid: z.string().max(textIdLength).optional(),
  status: z.unknown().optional(),
  code: z.number().nullish(),
  error_code: z.number().nullish(),
})

function explainCode(errorCode: number | null | undefined, otherwise: TextCause = 'other'): TextFailure {
  if (!errorCode || !Number.isSafeInteger(errorCode) || errorCode < 0) return { cause: otherwise }
  const causes = Object.keys(errorCodes) as TextCause[]
  return { cause: causes.find((cause) => errorCodes[cause]?.includes(errorCode)) ?? otherwise, errorCode }
}

export const findShownCause = ({ cause, errorCode = 0 }: TextFailure): ShownTextCause =>
  capCodes.includes(errorCode) ? 'carrier_cap' : cause

const hasFailed = (status: unknown): boolean => status === 'failed' || status === 'undelivered'

/** Unlike `fetch`, this can tell whether a failed request ever had a connection. If not, nothing was sent. */
function exchange(
  { accountSid, authToken, url }: TextAccount,
  path: string,
  form?: URLSearchParams,
): Promise<IncomingMessage | TextFailure> {
  return new Promise((resolve) => {
    const target = new URL(`${url}/2010-04-01/Accounts/${accountSid}/${path}.json`)
    const isSecure = target.protocol === 'https:'
    const outgoing = (isSecure ? requestHttps : requestHttp)(target, {
      auth: `${accountSid}:${authToken}`,
      signal: AbortSignal.timeout(timeoutMs),
      ...(form && { method: 'POST', headers: { 'content-type': 'application/x-www-form-urlencoded' } }),
    })

    let isUncertain = false
    outgoing.on('socket', (socket) => {
      isUncertain = !socket.connecting
      if (socket.connecting)
        socket.once(isSecure ? 'secureConnect' : 'connect', () => {
          isUncertain = true
        })
    })
    outgoing.on('error', () => resolve({ cause: 'unavailable', ...(isUncertain && { isUncertain }) }))
    outgoing.on('response', resolve).end(form?.toString())
  })
}

async function request(account: TextAccount, path: string, form?: URLSearchParams): Promise<TextOutcome> {
  const response = await exchange(account, path, form)
  if ('cause' in response) return { failure: response }

  const { statusCode = 0 } = response
  const body = responseBody.safeParse(await json(response).catch(() => undefined)).data ?? {}
  if (statusCode === 401) return { failure: explainCode(body.code, 'credentials') }
  if (statusCode === 429 || statusCode >= 500) return { failure: explainCode(body.code, 'unavailable') }
  if (statusCode >= 300) return { failure: explainCode(body.code ?? body.error_code) }
  if (hasFailed(body.status)) return { failure: explainCode(body.error_code), sid: body.sid ?? '' }
  return { sid: body.sid ?? '', isDelivered: body.status === 'delivered' }
}

/** `undefined` if Twilio could not reach that address, because it then refuses the whole text. */
export function findWebhookUrl({ url }: TextAccount, baseUrl: string): string | undefined {
  return judgeReach(baseUrl) === judgeReach(url) ? `${baseUrl}/twilio/webhook` : undefined
}

/** Makes one attempt, because Twilio has no idempotency key. Never rejects. */
export function postText(
  account: TextAccount,
  { baseUrl, body, to, validSeconds }: OutgoingText,
): Promise<TextOutcome> {
  const form = new URLSearchParams({ To: to, Body: body, ValidityPeriod: String(validSeconds) })
  form.set(account.from.startsWith('MG') ? 'MessagingServiceSid' : 'From', account.from)
  const webhookUrl = baseUrl && findWebhookUrl(account, baseUrl)
  if (webhookUrl) form.set('StatusCallback', webhookUrl)
  return request(account, 'Messages', form)
}

/** Asks what has become of a text. Never rejects. */
export const readText = (account: TextAccount, sid: string): Promise<TextOutcome> =>
  request(account, `Messages/${encodeURIComponent(sid)}`)

/** The two requests to Twilio, which a simulation replaces. */
export const twilioApi = { postText, readText }
export type TwilioApi = typeof twilioApi

/** Twilio signs the URL, with or without its port, followed by each field's name and value in the order of the names. */
export function isSigned(
  { authToken }: TextAccount,
  url: string,
  form: URLSearchParams,
  signature: string,
): boolean {
  const sorted = new URLSearchParams(form)
  sorted.sort()
  const given = Buffer.from(signature, 'base64')
  const { hostname, pathname, port, protocol } = new URL(url)
  const otherPort = port === '' ? `:${protocol === 'https:' ? 443 : 80}` : ''

  return [url, `${protocol}//${hostname}${otherPort}${pathname}`].some((signed) => {
    const expected = createHmac('sha1', authToken)
      .update(signed + [...sorted].flat().join(''))
      .digest()
    return given.length === expected.length && timingSafeEqual(given, expected)
  })
}

type TwilioEvent = { readonly number: string } & (
  | { readonly type: 'keyword'; readonly isStopped: boolean }
  | { readonly type: 'reply'; readonly text: string; readonly isWrongNumber?: true }
  | { readonly type: 'report'; readonly textId: string; readonly failure?: TextFailure }
)

const stopWords = /^(STOP|STOPALL|UNSUBSCRIBE|CANCEL|END|QUIT|REVOKE|OPTOUT|BAJA|ALTO|PARAR)$/
const startWords = /^(START|UNSTOP|YES)$/
/** Each must name the texts or stand alone, because "stop my bid" and "don't stop" ask for something else. */
const stopPhrases = [
  /^(PLEASE |PLS )?(STOP( IT| NOW| STOP)*|REMOVE ME|LEAVE ME ALONE)( PLEASE| THANKS| THANK YOU)?$/,
  /(?<!(DONT|NOT|NEVER|YOU) )\b(STOP|QUIT|NO MORE) (ALL |THE |THESE )*(TEXT|MESSAG|SENDING|CONTACTING)/,
  /\b(DONT|DO NOT) (TEXT|MESSAGE|CONTACT)\b/,
  /(?<!(DONT|NOT) )\b(UNSUBSCRIBE|OPT (ME )?OUT|(TAKE|REMOVE) (ME|MY NUMBER) (OFF|FROM) (\w+ )*LIST)\b/,
  /\b(NO (QUIERO |ME (ENVIE|MANDE)[NS]? )?MAS (MENSAJES|SMS)|(DARME|DAME|DENME) DE BAJA)\b/,
]

function readReply(number: string, body: string): TwilioEvent | undefined {
  const text = body
    .replace(/[\s\p{Cc}\p{Bidi_Control}]+/gu, ' ')
    .trim()
    .slice(0, replyLength)
    .replace(/\p{Cs}/gu, '')
  const words =
    deburr(text)
      .toUpperCase()
      .replace(/['’]/g, '')
      .match(/\p{L}+/gu) ?? []

  const isStopped =
    stopWords.test(words.join('')) || stopPhrases.some((phrase) => phrase.test(words.join(' ')))
  if (isStopped || startWords.test(words.join(''))) return { type: 'keyword', number, isStopped }
  const isWrongNumber = /\b(WRONG (NUMBER|PERSON)|NUMERO (EQUIVOCADO|INCORRECTO))\b/.test(words.join(' '))
  return text === '' ? undefined : { type: 'reply', number, text, ...(isWrongNumber && { isWrongNumber }) }
}

/** `undefined` for a text that is still on its way, and for an empty reply. */
export function readEvent(form: URLSearchParams): TwilioEvent | undefined {
  const status = form.get('MessageStatus') ?? form.get('SmsStatus') ?? 'received'
  const number = form.get(status === 'received' ? 'From' : 'To') ?? ''
  if (!/^\+\d{1,15}$/.test(number)) return undefined
  if (status === 'received') return readReply(number, form.get('OptOutType') || form.get('Body') || '')

  const report = {
    type: 'report',
    number,
    textId: (form.get('MessageSid') ?? '').slice(0, textIdLength),
  } as const
  if (hasFailed(status)) return { ...report, failure: explainCode(Number(form.get('ErrorCode'))) }
  return status === 'delivered' ? report : undefined
}
