/**
 * Twilio on loopback. The emulator of the package `emulate` judges each request and signs the callbacks. A relay in front of it
 * records the texts, and plays the failures that the emulator lacks.
 */

import { createHmac } from 'node:crypto'
import { once } from 'node:events'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { createEmulator, type Emulator } from 'emulate'
import { until } from './processes.ts'

/** The emulator's built-in account. */
export const twilioAccount = {
  accountSid: `AC${'0'.repeat(32)}`,
  authToken: 'twilio_test_auth_token',
  from: '+15551234567',
}
const { accountSid, authToken, from } = twilioAccount
/** One emulator serves 5,000 requests per hour, and a text takes up to four. So a long run starts more. */
const textsPerEmulator = 1_000

export interface ReceivedText {
  readonly sid: string
  readonly to: string
  readonly body: string
  readonly validSeconds: number
}

/** `hang` never responds, and `cut` sends the text but loses the response. */
type Mishap = { readonly status: number; readonly body: object } | 'hang' | 'cut'

export class LocalTwilio {
  readonly texts: ReceivedText[] = []
  /** Is asked before each request. `to` is empty for a read. */
  mishap: (to: string) => Mishap | undefined = () => undefined
  readonly #taken = new Set<ReceivedText>()
  readonly #emulators: Promise<Emulator>[] = []
  readonly #server = createServer((request, response) => {
    this.#relay(request, response).catch(() => response.destroy())
  })

  static async start(): Promise<LocalTwilio> {
    const twilio = new LocalTwilio()
    await once(twilio.#server.listen(0, '127.0.0.1'), 'listening')
    await twilio.#openEmulator()
    return twilio
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  get env(): Record<string, string> {
    return {
      MARTILLO_TWILIO_URL: this.url,
      MARTILLO_TWILIO_ACCOUNT_SID: accountSid,
      MARTILLO_TWILIO_AUTH_TOKEN: authToken,
      MARTILLO_TEXTS_FROM: from,
      MARTILLO_TEXTS_COUNTRIES: 'US',
    }
  }

  /** Waits for the oldest text to this number that no earlier call has returned. */
  async next(to: string): Promise<ReceivedText> {
    const find = () => this.texts.find((one) => one.to === to && !this.#taken.has(one))
    await until(`${to} gets a text`, () => find() !== undefined)
    const found = find() as ReceivedText
    this.#taken.add(found)
    return found
  }

  async nextCode(to: string): Promise<string> {
    return /\b\d{8}\b/.exec((await this.next(to)).body)?.[0] ?? ''
  }

  /** Resolves once the site has had the delivery report. */
  report({ sid }: ReceivedText, status: 'delivered' | 'undelivered'): Promise<void> {
    return this.#control('/_twilio/simulate/message-status', { MessageSid: sid, Status: status })
  }

  /** Reports a failure with an error code, which the emulator cannot do. */
  async reportError(siteUrl: string, { sid, to }: ReceivedText, errorCode: number): Promise<void> {
    const url = `${siteUrl}/twilio/webhook`
    const body = new URLSearchParams({
      ErrorCode: String(errorCode),
      MessageSid: sid,
      MessageStatus: 'undelivered',
      To: to,
    })
    const signature = createHmac('sha1', authToken)
      .update(url + [...body].flat().join(''))
      .digest('base64')
    const response = await fetch(url, { method: 'POST', headers: { 'x-twilio-signature': signature }, body })
    if (!response.ok) throw new Error(await response.text())
  }

  /** Resolves once the site has had the reply. */
  async reply(siteUrl: string, number: string, body: string): Promise<void> {
    await this.#control(`/2010-04-01/Accounts/${accountSid}/IncomingPhoneNumbers/PN${'0'.repeat(32)}.json`, {
      SmsUrl: `${siteUrl}/twilio/webhook`,
    })
    await this.#control('/_twilio/simulate/inbound-message', { To: from, From: number, Body: body })
  }

  dropConnections(): void {
    this.#server.closeAllConnections()
  }

  async close(): Promise<void> {
    this.#server.close()
    this.dropConnections()
    for (const emulator of await Promise.all(this.#emulators)) await emulator.close()
  }

  async #openEmulator(): Promise<string> {
    const at = Math.floor(this.texts.length / textsPerEmulator)
    const emulator =
      this.#emulators[at] ?? createEmulator({ service: 'twilio', port: 0, hostname: '127.0.0.1' })
    this.#emulators[at] = emulator
    return `http://127.0.0.1:${new URL((await emulator).url).port}`
  }

  async #control(path: string, fields: Record<string, string>): Promise<void> {
    const response = await fetch((await this.#openEmulator()) + path, {
      method: 'POST',
      headers: { authorization: `Basic ${btoa(`${accountSid}:${authToken}`)}` },
      body: new URLSearchParams(fields),
    })
    const body = await response.text()
    if (!response.ok) throw new Error(`${path}: ${body}`)
  }

  async #relay(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { headers, method = 'GET', url } = request
    const content = await text(request)
    const form = new URLSearchParams(content)
    const mishap = this.mishap(form.get('To') ?? '')
    if (mishap === 'hang') return
    if (typeof mishap === 'object')
      return void response.writeHead(mishap.status).end(JSON.stringify(mishap.body))

    const answer = await fetch((await this.#openEmulator()) + url, {
      method,
      headers: { authorization: headers.authorization ?? '', 'content-type': headers['content-type'] ?? '' },
      ...(content !== '' && { body: content }),
    })
    const json = await answer.text()
    if (answer.status === 201) {
      const { body, sid, to } = JSON.parse(json)
      this.texts.push({ sid, to, body, validSeconds: Number(form.get('ValidityPeriod')) })
    }
    if (mishap === 'cut') response.destroy()
    else response.writeHead(answer.status).end(json)
  }
}
