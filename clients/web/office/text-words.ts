/** How the office words the state of text messages. */
import type { ShownTextCause } from '../../../protocol/office/text-kinds.ts'
import type { TextDetails } from '../../../protocol/office/texts.ts'
import { t } from '../base/text.ts'

export const textCauseWords: Readonly<Record<ShownTextCause, string>> = {
  credentials: t`Twilio refuses the account. Check its SID, its auth token and its balance.`,
  sender: t`Twilio cannot send from this sender. Use a number or a Messaging Service of this account.`,
  unregistered: t`Carriers block this sender until it is registered with Twilio, which can take weeks.`,
  trial: t`A trial account texts only numbers that are verified at Twilio. Upgrade the account.`,
  unavailable: t`Twilio cannot be reached, or is too busy.`,
  daily_limit: t`The daily share for alerts is used up, or the rest is kept for winners. Raise the limit of texts per day.`,
  carrier_cap: t`A carrier’s daily cap for this sender is reached, so its customers get no texts until midnight Pacific Time. Reach them another way, and ask Twilio for a higher cap.`,
  code_limit: t`The daily share for codes is used up. Alerts still go out, and staff can show a QR code.`,
  number_limit: t`This number has reached its daily limit.`,
  country: t`The number is in a country that is not allowed, here or in Twilio’s geographic permissions.`,
  number: t`This is not a mobile number that can receive texts. Check it with the bidder.`,
  stopped: t`The bidder replied STOP. Only they can undo that, by replying START.`,
  unreachable: t`The phone was switched off or had no signal.`,
  filtered: t`The carrier blocked the text as unwanted. Check the sender’s registration.`,
  expired: t`The text expired in Twilio’s queue. A faster sender would help.`,
  other: t`The text was not delivered. Twilio’s message log has the details.`,
}

export function describeTexts(details: TextDetails): string {
  const state = describeState(details)
  return details.textReply ? `${state} ${t`Latest reply: “${details.textReply.text}”`}` : state
}

function describeState({ textFailure = 'other', textNumber = '', texts }: TextDetails): string {
  if (texts === 'on') return t`Gets texts at ${textNumber}.`
  if (texts === 'failing') return t`The latest text failed. ${textCauseWords[textFailure]}`
  return texts === 'stopped' ? textCauseWords.stopped : t`Has not agreed to texts.`
}

export const warnOfTextLimit = (needed: number | string): string =>
  t`Outbid texts may stop before the close. Raise “Texts per day” to ${needed}.`

export const warnOfTextRate = (needed: number | string): string =>
  t`Texts may be minutes late. Ask Twilio for a sender that carries ${needed} segments per second.`
