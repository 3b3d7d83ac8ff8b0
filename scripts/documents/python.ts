/**
 * Generates the Python client's module of codes from protocol/socket/close-codes.ts, frame-errors.ts and money.ts.
 */

import { unkeyedWrites } from '../../protocol/http/unkeyed-writes.ts'
import { minorDigits } from '../../protocol/money.ts'
import { closeCodes } from '../../protocol/socket/close-codes.ts'
import { frameErrors } from '../../protocol/socket/frame-errors.ts'
import { privateEvents, publicEvents } from '../../protocol/socket/server-frames.ts'

const namesOf = (entries: readonly string[]): string =>
  entries
    .toSorted()
    .map((name) => `        "${name}",\n`)
    .join('')

const setOf = (name: string, entries: readonly string[]): string =>
  `${name} = frozenset(\n    {\n${namesOf(entries)}    }\n)\n`

export function pythonCodes(): string {
  const closes = Object.entries(closeCodes).map(
    ([code, { reason, retry }]) => `    ${code}: ("${reason}", "${retry}"),\n`,
  )
  const digits = Object.entries(minorDigits).map(([currency, count]) => `    "${currency}": ${count},\n`)
  const retried = Object.entries(frameErrors).flatMap(([code, { retry }]) => (retry ? [code] : []))
  return `"""Codes of the protocol. Made by \`npm run tool -- documents\`: do not edit."""

# WebSocket close codes: why the server closed the socket, and when to reconnect.
CLOSE_CODES: dict[int, tuple[str, str]] = {
${closes.join('')}}

# Errors after which the same frame may be sent again.
${setOf('RETRIED_ERRORS', retried)}
${setOf('PUBLIC_EVENTS', Object.keys(publicEvents))}
${setOf('PRIVATE_EVENTS', Object.keys(privateEvents))}
# The paths of the writes that their idempotency key does not protect.
UNKEYED_WRITES = r"${unkeyedWrites.source}"

# Decimal places of the currencies that do not have two.
MINOR_DIGITS: dict[str, int] = {
${digits.join('')}}
`
}
