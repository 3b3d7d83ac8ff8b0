/**
 * Decides whether a kind of message goes to a person by e-mail, text or push.
 *
 * Source: docs/internals/spec.md NOTICE6, NOTICE8, PERSON9.
 */
import {
  type ConsentObstacle,
  findMailObstacle,
  isAlwaysSent,
  isCorrection,
  type MailConsent,
  type MailKind,
  messageRules,
} from './mail-kinds.ts'
import type { MessageFate } from './message-fates.ts'
import { wantsTexts } from './text-kinds.ts'

export type MessageChannel = 'mail' | 'text' | 'push'

export interface Addressee extends MailConsent {
  readonly isAddressRefused?: true
  readonly mobile?: { readonly consent?: object; readonly stop?: string; readonly failure?: string }
}

export interface Circumstances {
  /** The person may not bid in the message's sale. */
  readonly isBlocked?: boolean
  /** An interruption has moved the close. */
  readonly hasNewClose?: boolean
  /** The same message can be expected to arrive by e-mail. */
  readonly isMailed?: boolean
  /** Staff retry a message that was given up, and so try its address again. */
  readonly isRetry?: boolean
}

export type Obstacle = ConsentObstacle | 'other_channel' | 'address_refused' | 'blocked'

/** Says why the message is not sent on this channel. Push needs no `person`, because each subscription is its own consent. */
export function findObstacle(
  kind: MailKind,
  channel: MessageChannel,
  person: Addressee | undefined,
  circumstances: Circumstances = {},
): Obstacle | undefined {
  if (!usesChannel(kind, channel, circumstances)) return 'other_channel'
  if (circumstances.isBlocked && messageRules[kind].invitesBid === 'always') return 'blocked'

  if (channel === 'push') return undefined
  if (channel === 'text') return findTextObstacle(person, kind)

  const triesAddress = circumstances.isRetry || messageRules[kind].address !== 'confirmed'
  const isStopped = person?.isAddressRefused && !triesAddress && !outlastsRefusal(kind)
  return findMailObstacle(person, kind) ?? (isStopped ? 'address_refused' : undefined)
}

export const toFate = (obstacle: Obstacle): MessageFate =>
  obstacle === 'removed' || obstacle === 'other_channel' ? 'no_address' : obstacle

function findTextObstacle(person: Addressee | undefined, kind: MailKind): Obstacle | undefined {
  if (!wantsTexts(person)) return person?.mobile === undefined ? 'no_address' : 'unsubscribed'
  return person?.mobile?.failure === 'number' && !outlastsRefusal(kind) ? 'address_refused' : undefined
}

function usesChannel(kind: MailKind, channel: MessageChannel, circumstances: Circumstances): boolean {
  const use = channel === 'mail' ? 'always' : messageRules[kind][channel]
  if (use === 'after_interruption') return circumstances.hasNewClose === true
  if (use === 'instead_of_mail') return circumstances.isMailed !== true
  return use === 'always'
}

/** A provider can be wrong about an address, so whatever the reader relies on is still worth an attempt. */
const outlastsRefusal = (kind: MailKind): boolean =>
  messageRules[kind].followsOwnAct || isCorrection(kind) || isAlwaysSent(kind)
