/** Who gets text messages, and why one can fail. The state machine and the pages import this file, so it has no schemas. */

/** A `new_code` goes to a number that anybody could have typed. A `result` is a win or a correction. */
export type TextKind = 'new_code' | 'code' | 'invitation' | 'outbid' | 'result' | 'bill' | 'new_close'

/** Each cause, with what staff can do about it. */
export const textCauses = {
  credentials: 'Twilio refuses the account. Check its SID, its auth token and its balance.',
  sender: 'Twilio cannot send from this sender. Use a number or a Messaging Service of this account.',
  unregistered: 'Carriers block this sender until it is registered with Twilio, which can take weeks.',
  trial: 'A trial account texts only numbers that are verified at Twilio. Upgrade the account.',
  unavailable: 'Twilio cannot be reached, or is too busy.',
  daily_limit:
    'The daily share for alerts is used up, or the rest is kept for winners. Raise the limit of texts per day.',
  code_limit: 'The daily share for codes is used up. Alerts still go out, and staff can show a QR code.',
  number_limit: 'This number has reached its daily limit.',
  country: 'The number is in a country that is not allowed, here or in Twilio’s geographic permissions.',
  number: 'This is not a mobile number that can receive texts. Check it with the guest.',
  stopped: 'The guest replied STOP. Only they can undo that, by replying START.',
  unreachable: 'The phone was switched off or had no signal.',
  filtered: 'The carrier blocked the text as unwanted. Check the sender’s registration.',
  expired: 'The text expired in Twilio’s queue. A faster sender would help.',
  other: 'The text was not delivered. Twilio’s message log has the details.',
} as const

export type TextCause = keyof typeof textCauses

/** The causes that staff see. A carrier's cap is stored as `other`, and recognised by Twilio's code. */
export const shownTextCauses = {
  ...textCauses,
  carrier_cap:
    'A carrier’s daily cap for this sender is reached, so its customers get no texts until midnight Pacific Time. Reach them another way, and ask Twilio for a higher cap.',
} as const

export type ShownTextCause = keyof typeof shownTextCauses

/** Whether the cause stops texts to everybody. */
export const isGeneralCause = (cause: TextCause): boolean =>
  ['credentials', 'sender', 'unregistered', 'trial', 'unavailable', 'daily_limit'].includes(cause)

/** The delay before each further copy of a text that a carrier failed to deliver. Every copy costs money, so there are few. */
export const resendDelaysMs = [15_000, 60_000, 600_000, 3 * 3_600_000]

export const textIdLength = 64
/** A guest's reply is cut to this many characters. */
export const replyLength = 320

export const textStates = ['on', 'off', 'stopped', 'failing'] as const
export type TextState = (typeof textStates)[number]

interface MobileOwner {
  readonly mobile?:
    | {
        readonly status?: string
        readonly consent?: object
        readonly stop?: string
        readonly failure?: string
      }
    | undefined
}

/** `undefined` for a person whose number nobody has confirmed. */
export function findTextState(person: MobileOwner | undefined): TextState | undefined {
  if (person?.mobile === undefined) return undefined
  const { consent, failure, stop } = person.mobile
  if (stop !== undefined) return 'stopped'
  if (consent === undefined) return 'off'
  return failure === undefined ? 'on' : 'failing'
}

/** Whether texts are sent to this person, even if the latest one failed. */
export const wantsTexts = (person: MobileOwner | undefined): boolean =>
  person?.mobile?.consent !== undefined && person.mobile.stop === undefined

/** Whether a text can be expected to arrive. */
export const mayReceiveTexts = (person: MobileOwner | undefined): boolean => findTextState(person) === 'on'

/**
 * Of two records that are merged, the one whose number stays. A proven number comes first. Then
 * comes one that gets texts.
 */
export function chooseMobileOwner<Person extends MobileOwner>(
  people: readonly Person[],
  prefersProven: boolean,
): Person | undefined {
  const proven = people.filter(({ mobile }) => prefersProven && mobile?.status === 'verified')
  const candidates = proven.length > 0 ? proven : people
  return candidates.find(wantsTexts) ?? candidates.find(({ mobile }) => mobile !== undefined)
}

/** Tells the two kinds of address apart to which codes and invitations go. */
export const isPhoneAddress = (address: string): boolean => !address.includes('@')
