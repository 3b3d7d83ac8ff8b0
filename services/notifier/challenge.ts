/**
 * The challenge that a webhook must answer before it gets notifications.
 *
 * It is one small CloudEvent of type `martillo.webhook_challenge.v1`, signed as notifications are. An answer of 2xx says
 * that posts are welcome; one that repeats the challenge, as text or as `{"challenge": …}`, says that the receiver knows
 * what they are. Leaves to gate.ts when it is sent and what follows.
 *
 * Invariant: a challenge cannot be guessed, and says nothing of the house or of its auctions.
 * Source: docs/reference/protocol.md, "Notifications"; docs/reference/spec.md NOTE19.
 */
import { randomBytes } from 'node:crypto'
import { rfc3339 } from '../../protocol/notifications.ts'

export const challengeKind = 'WEBHOOK_CHALLENGE'

/** Bytes of an answer that are looked at. */
export const challengeAnswerBytesMax = 1_024

export interface Challenge {
  readonly id: string
  /** The CloudEvent. */
  readonly body: string
  readonly secret: string
}

/** `line`: a buyer's id, with `/` and the id of a further webhook where it is for one. */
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

/** Whether the body of an answer repeats the challenge. */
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
