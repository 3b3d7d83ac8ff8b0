/**
 * The text of an invitation, and the messages of a join.
 *
 * An invitation names the members' addresses and holds a key that opens their ports for one request. A checksum tells a
 * mistyped invitation from a refused one before anything is sent.
 */
import { createHash } from 'node:crypto'
import { z } from 'zod'
import { decodeJson } from './calls.ts'
import { MemberError } from './settings.ts'

const prefix = 'martillo1_'
const checksumLength = 8
/** The identity with which members check that they reach a guest. Its key is the invitation's. */
export const probeIdentity = 'probe'

const fields = z.tuple([z.string(), z.string(), z.string(), z.string(), z.array(z.string())])

export interface Invitation {
  readonly id: string
  readonly cluster: string
  readonly keyName: string
  readonly psk: Buffer
  readonly addresses: readonly string[]
}

const checksum = (text: string): string =>
  createHash('sha256').update(text).digest('hex').slice(0, checksumLength)

export function formatInvitation({ addresses, cluster, id, keyName, psk }: Invitation): string {
  const json = JSON.stringify([id, cluster, keyName, psk.toString('base64url'), addresses])
  const text = prefix + Buffer.from(json).toString('base64url')
  return text + checksum(text)
}

/** Throws MemberError. */
export function parseInvitation(given: string): Invitation {
  // A terminal or a mail may have wrapped the line.
  const whole = given.replace(/\s/g, '')
  const text = whole.slice(0, -checksumLength)
  const { data } = fields.safeParse(decodeJson(Buffer.from(text.slice(prefix.length), 'base64url')))
  if (!text.startsWith(prefix) || whole !== text + checksum(text) || data === undefined)
    throw new MemberError(
      'invitation_invalid',
      'the invitation is mistyped or incomplete: copy all of it from the output of `martillo member invite`',
    )

  const [id, cluster, keyName, psk, addresses] = data
  return { id, cluster, keyName, psk: Buffer.from(psk, 'base64url'), addresses }
}

export const joinRequest = z.object({
  address: z.string(),
  version: z.string(),
  features: z.array(z.int()),
  /** Fingerprints of the keys that the guest's own settings fix, by file name. */
  fixedKeys: z.record(z.string(), z.string()),
})
export type JoinRequest = z.infer<typeof joinRequest>
