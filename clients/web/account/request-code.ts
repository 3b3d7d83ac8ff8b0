/** Asks for a code by e-mail or by text, and puts a refusal into words. */
import { isPhoneAddress } from '../../../protocol/office/text-kinds.ts'
import { callRoute } from '../../core/api/call.ts'
import { ProblemError } from '../../core/index.ts'
import type { App } from '../base/app.ts'
import { InputError } from '../base/errors.ts'
import { language, t } from '../base/text.ts'

export const describeStop = (): string => t`You replied STOP. To get texts again, reply START to any of them.`

const refuseNumber = (): InputError =>
  new InputError(
    t`We cannot text this number. Enter a mobile number, with its country code if it is from abroad.`,
  )

async function requestText({ http }: App, phone: string, alerts: boolean): Promise<string> {
  const body = { phone, alerts, language }
  const started = await callRoute(http, 'POST /sign-in/text/start', { body, reportsLimit: true })
  const { failure } = started
  if (failure === undefined) return started.phone

  if (failure === 'number' || failure === 'country') throw refuseNumber()
  throw new InputError(
    failure === 'stopped'
      ? describeStop()
      : t`We cannot send texts at the moment. Please tell a member of staff.`,
  )
}

/** With `alerts`, the code confirms the reader's own number. Resolves with the address as the server reads it. */
export async function requestCode(app: App, address: string, alerts = false): Promise<string> {
  try {
    if (isPhoneAddress(address)) return await requestText(app, address, alerts)
    await app.http.startEmailSignIn(address)
    return address
  } catch (error) {
    if (!(error instanceof ProblemError)) throw error
    if (error.problem.code === 'field_invalid' && isPhoneAddress(address)) throw refuseNumber()
    if (error.problem.status !== 429) throw error
    throw new InputError(
      t`Too many codes were requested. Use the newest one, try again later, or ask a member of staff.`,
    )
  }
}

/** Rethrows the refusal of a right code, in words if the address is closed. */
export function explainClosedWay(error: unknown): never {
  if (!(error instanceof ProblemError) || error.problem.code !== 'state_changed') throw error
  throw new InputError(
    t`This account signs in by text. If you have not signed in before, ask a member of staff to check your phone number.`,
  )
}
