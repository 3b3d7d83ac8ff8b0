/**
 * Manual operations for an operator: reviewing dead letters and testing webhooks.
 *
 * They work whether or not the server is running. Requests are signed, limited and address-checked like the
 * notifier's own. Source: docs/internals/spec.md NOTE25, NOTE26.
 */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import type { Clock } from '../../lib/runtime/clock.ts'
import { isPersonalEndpoint } from '../../protocol/office/mail.ts'
import { HostAddresses } from './addresses.ts'
import { challengeAnswerBytesMax, newChallenge, repeats } from './challenge.ts'
import type { NotifierConfig } from './config.ts'
import { type DeadLetterBox, fileBox, queueBox } from './dead-letter-box.ts'
import { deadLettersIn, hasQueue } from './homes.ts'
import { withPush } from './push.ts'
import { QueueError } from './queue.ts'
import type { BuyerSource } from './recipients.ts'
import { existingWebhookKey, type WebhookKey, webhookSecretOf } from './secret.ts'
import { type PostResult, webhookPoster } from './webhook.ts'

export interface ByHandParts {
  readonly config: NotifierConfig
  /** The data folder of the server or of a notifier. */
  readonly dataFolder: string
  /** The shared key of a multi-process deployment. A key file in the data folder takes precedence. */
  readonly key?: WebhookKey
  readonly clock: Clock
  /** Retries an e-mail or a text from the dead-letter file. Only a running server can, because the address is in its state. */
  readonly sendMail?: (body: string, endpoint: string) => Promise<PostResult>
  /** With it, a push message is retried only while it is true. */
  readonly buyers?: (() => BuyerSource | undefined) | undefined
  /** Gives the other members the line that settles a dead letter. Without it, they fetch the line later. */
  readonly shareSettled?: (line: string) => Promise<void>
}

export interface ByHand {
  readonly letters: DeadLetterBox
  /** Posts a challenge to a webhook, signed for this buyer. */
  test(
    endpoint: string,
    buyerId: string,
  ): Promise<{ readonly result: PostResult; readonly repeated: boolean }>
  close(): void
}

async function refuseMail(): Promise<PostResult> {
  return {
    ok: false,
    failure: 'network',
    detail: 'retry e-mail in the office, or with POST /dead-letters',
  }
}

function keyOf(path: string, other: WebhookKey | undefined): WebhookKey {
  return other === undefined || existsSync(path) ? existingWebhookKey(path) : other
}

/** Rejects with `QueueError`, or with the error from reading the key file. */
export async function openByHand(parts: ByHandParts): Promise<ByHand> {
  const { clock, config, dataFolder, key, sendMail = refuseMail } = parts
  const houseKey = (): WebhookKey => keyOf(config.webhookKeyFile ?? join(dataFolder, 'webhook.key'), key)
  const secretOf = (buyerId: string): string => webhookSecretOf(houseKey(), buyerId)
  const nowMs = (): number => clock.nowMs()
  const plain = webhookPoster({
    timeoutMs: config.webhookTimeoutMs,
    privateAllowed: config.webhookPrivateAddresses === 'allow',
    now: nowMs,
    socketsMax: 1,
    addresses: new HostAddresses(clock),
  })
  const poster = withPush(plain, config, houseKey, nowMs, parts.buyers)
  const never = new AbortController().signal
  const queue = hasQueue(config)
    ? await (await import('./over-queue.ts')).openConfiguredQueue(config)
    : undefined
  return {
    letters:
      queue === undefined
        ? fileBox(
            deadLettersIn(dataFolder),
            nowMs,
            ({ body, endpoint, id, recipient, signers = [recipient] }) =>
              isPersonalEndpoint(endpoint)
                ? sendMail(body, endpoint)
                : poster.post({ endpoint, id, body, secrets: signers.map(secretOf) }, never),
            parts.shareSettled,
          )
        : queueBox(queue),
    async test(endpoint, buyerId) {
      const challenge = newChallenge(buyerId, clock.nowMs())
      const { body, id } = challenge
      const answerBytes = challengeAnswerBytesMax
      const result = await poster.post(
        { endpoint, id, body, secrets: [secretOf(buyerId)], answerBytes },
        never,
      )
      return { result, repeated: result.ok && repeats(result.answer ?? '', challenge) }
    },
    close() {
      poster.close()
      queue?.close()
    },
  }
}

/** For a running server: each visit opens the dead letters and closes them again. */
export function visitDeadLetters(parts: ByHandParts): DeadLetterBox['visit'] {
  return async function* visit(decide) {
    const byHand = await openByHand(parts)
    try {
      yield* byHand.letters.visit(decide)
    } finally {
      byHand.close()
    }
  }
}

/**
 * Counts the dead letters in a queue, where a visit does not see those behind a kept one. Resolves with 0 without a queue,
 * and with `undefined` if the queue does not tell.
 */
export async function countQueuedLetters(config: NotifierConfig): Promise<number | undefined> {
  if (!hasQueue(config)) return 0
  const queue = await (await import('./over-queue.ts')).openConfiguredQueue(config)
  try {
    return await queue.countLetters()
  } catch (error) {
    if (error instanceof QueueError) return undefined
    throw error
  } finally {
    queue.close()
  }
}
