/** Why a message was not sent. Errors are safe to log: they contain neither an address nor the mail server's password. */
import { toOneLine } from './layout.ts'

/** A refusal that concerns the account at the mail server, so that every other message would get it too. */
export type AccountProblem = 'login' | 'limit' | 'sender'

export class MailError extends Error {
  override readonly name = 'MailError'
  /** False if the mail server refused this message for good (5xx). */
  readonly retryable: boolean
  /** The SMTP reply code, if the server replied. */
  readonly status: number | undefined
  /** If set, the mailer has paused. The message is not at fault, so the attempt should not count against it. */
  readonly problem: AccountProblem | undefined
  constructor(message: string, retryable: boolean, status?: number, problem?: AccountProblem) {
    super(message)
    this.retryable = retryable
    this.status = status
    this.problem = problem
  }
}

/** The mail server has the whole message, but has not confirmed it. A retry would probably deliver it twice. */
export class UnconfirmedMailError extends MailError {
  constructor() {
    super('The mail server took the message but did not confirm it, so it may have been delivered.', false)
  }
}

/** The mail server refused the recipient's address for good, and so would refuse any other message to it. */
export class RefusedAddressError extends MailError {
  constructor(message: string, status: number) {
    super(message, false, status)
  }
}

interface SmtpFailure {
  readonly code?: string
  readonly command?: string
  readonly responseCode?: number
  readonly response?: string
  readonly message?: string
}

/** SMTP has no reply code for a sending limit, so these follow the wording of Gmail, SES, Microsoft 365 and common relays. */
const limitWords =
  /\b5\.4\.5\b|throttl|rate.?limit|too many (login|messages|e?-?mails|connections)|(daily|hourly|sending|sender|relay|connections?|thread) (\w+ ){0,3}(quota|limit|rate)|max\w* e?-?mails per|Submission\S*Quota/i
/** Microsoft 365's daily limit on recipients. */
const limitStatus = /^\d+[ -]5\.1\.90\b/
/** Any other X.1.X and X.2.X is about the recipient's address and mailbox, except when Microsoft 365 refuses a submission. */
const aboutRecipient = /^\d+[ -][45]\.[12]\.\d+ (?!.*Submission)/

/**
 * The codes of RFC 3463 and RFC 7505 for a mailbox that does not exist: it is unknown, malformed or moved, or its domain takes
 * no mail. 5.1.2 is left out, because servers also refuse to relay with it.
 */
const addressStatuses = ['1.1', '1.3', '1.6', '1.10']
/** Some providers, such as GMX, report a passing problem with a permanent code. */
const retryWords = /\b(re)?try (it )?(again )?later\b|\btry again (in|after) /i
/** Servers use the same codes for the sender's address, and for a client that sends too fast. */
const otherCauses = /sender|client host|\brate\b|too quickly/i

const isPermanent = (responseCode: number, reply: string): boolean =>
  responseCode >= 500 && !retryWords.test(reply)

function findProblem(
  { code, command, responseCode }: SmtpFailure,
  reply: string,
): AccountProblem | undefined {
  if (responseCode === 421 || limitStatus.test(reply)) return 'limit'
  if (responseCode !== undefined && limitWords.test(reply) && !aboutRecipient.test(reply)) return 'limit'
  if (code === 'EAUTH' || responseCode === 530) return 'login'
  // A server may also refuse one message's size or character set at this command.
  const isAboutMessage = responseCode === 552 || responseCode === 555 || /\b5\.(3\.4|6\.\d)\b/.test(reply)
  return command === 'MAIL FROM' && isPermanent(responseCode ?? 0, reply) && !isAboutMessage
    ? 'sender'
    : undefined
}

/** A server also reports faults of this client at the recipient. Words can excuse an address, but only a code blames it. */
function blamesAddress({ command }: SmtpFailure, reply: string): boolean {
  if (command !== 'RCPT TO' || otherCauses.test(reply)) return false
  const status = /^\d+[ -]5\.(\d+\.\d+)\b/.exec(reply)?.[1]
  return status !== undefined && addressStatuses.includes(status)
}

const problemWords: Readonly<Record<AccountProblem, string>> = {
  login: 'The mail server refused the user name or password',
  limit: 'The mail server reports a sending limit',
  sender: 'The mail server refused the sender',
}

/** Converts an error of nodemailer. It is not kept as the cause, because it lists the recipients. */
export function explainFailure(error: unknown, to: string, password = ''): MailError {
  const failure = error as SmtpFailure
  const { responseCode } = failure
  const reply = String(failure.response ?? failure.message)
  // Replies quote the address, whole or only its local part.
  const localPart = RegExp.escape(to.slice(0, to.lastIndexOf('@')))
  const withoutAddresses = toOneLine(password === '' ? reply : reply.replaceAll(password, '[password]'))
    .slice(0, 1000)
    .replace(/\S*(@|%40)\S*/g, '[address]')
    .replace(new RegExp(`(?<![\\p{L}\\d[])${localPart}(?![\\p{L}\\d])`, 'giu'), '[address]')
  const detail = withoutAddresses.slice(0, 200)
  const problem = findProblem(failure, withoutAddresses)
  if (problem !== undefined)
    return new MailError(`${problemWords[problem]}: ${detail}`, true, responseCode, problem)
  if (typeof responseCode !== 'number')
    return new MailError(`Could not connect to the mail server: ${detail}`, true)
  if (!isPermanent(responseCode, withoutAddresses))
    return new MailError(`The mail server asked to try again later: ${detail}`, true, responseCode)

  const refusal = `The mail server refused the message: ${detail}`
  return blamesAddress(failure, withoutAddresses)
    ? new RefusedAddressError(refusal, responseCode)
    : new MailError(refusal, false, responseCode)
}

/** With another member's account, a failure to connect or to relay may be this machine's fault. The message then waits. */
export function blameInheritedAccount(failure: MailError): MailError {
  const { message, problem, status } = failure
  if (problem !== undefined || (status !== undefined && !/relay|client host/i.test(message))) return failure
  const advice =
    "This member uses another member's mail account. Start that member, or set MARTILLO_SMTP_URL here."
  return new MailError(`${advice} ${message}`, true, status, 'login')
}
