/**
 * The challenge that a webhook must answer before it receives notifications.
 *
 * A challenge is a small CloudEvent of type `martillo.webhook_challenge.v1`, signed like a notification. A
 * 2xx response shows that the receiver accepts posts. A response that echoes the challenge, as text or as
 * `{"challenge": …}`, shows that it also understands them. gate.ts decides when to send one.
 *
 * A challenge cannot be guessed, and reveals nothing about the deployment or its auctions.
 * Source: docs/reference/protocol.md, "Notifications"; docs/internals/spec.md NOTE19.
 */
import { randomBytes } from 'node:crypto'
import { rfc3339 } from '../../protocol/auctions/notifications.ts'

export const challengeKind = 'WEBHOOK_CHALLENGE'

/** Bytes of the response to a challenge that are examined. */
export const challengeAnswerBytesMax = 1_024

export interface Challenge {
  readonly id: string
  /** The CloudEvent. */
  readonly body: string
  readonly secret: string
}

/** `line` is the buyer's id, followed by a slash and a webhook id for an additional webhook. */
export function newChallenge(line: string, nowMs: number): Challenge {
  const [recipient] = line.split('/')
  const secret = randomBytes(24).toString('base64url')
  const id = `challenge-${randomBytes(12).toString('hex')}`
  const body = JSON.stringify({
    specversion: '1.0',
    id,
    source: '/webhooks',
    type: 'martillo.webhook_challenge.v1',
    time: rfc3339(nowMs),
    datacontenttype: 'application/json',
    data: { kind: challengeKind, recipient, challenge: secret },
  })
  return { id, body, secret }
}

/** Whether a response body echoes the challenge. */
export function repeats(answer: string, { secret }: Challenge): boolean {
  const text = answer.trim()
  if (text === secret) return true
  try {
    const value: unknown = JSON.parse(text)
    return typeof value === 'object' && value !== null && 'challenge' in value && value.challenge === secret
  } catch {
    return false
  }
}
