/** Generates docs/reference/codes.md from the tables of codes in protocol/. */

import { notificationKinds } from '../../protocol/auctions/notifications.ts'
import { type ProblemCode, problems, statusesOf } from '../../protocol/http/problems.ts'
import { isRejectionCode } from '../../protocol/rejection-codes.ts'
import { closeCodes, closeTitles } from '../../protocol/socket/close-codes.ts'
import { frameErrors } from '../../protocol/socket/frame-errors.ts'
import { formatCode, formatTable, generatedNote } from './markdown.ts'

function formatProblems(codes: readonly ProblemCode[]): string {
  const rows = codes.map((code) => [formatCode(code), statusesOf(code).join(' or '), problems[code].title])
  return formatTable(['code', 'status', 'meaning'], rows)
}

export function writeCodesPage(): string {
  const codes = Object.keys(problems) as ProblemCode[]
  const errors = Object.entries(frameErrors).map(([code, { retry, title }]) => [
    formatCode(code),
    retry ? 'yes' : 'no',
    title,
  ])
  const closes = Object.entries(closeCodes).map(([code, { reason, retry }]) => [
    code,
    formatCode(reason),
    retry,
    closeTitles[code] ?? '',
  ])
  const kinds = Object.entries(notificationKinds).map(([kind, meaning]) => [formatCode(kind), meaning])
  return `# Codes

${generatedNote}

A released code keeps its meaning, but new codes may be added. Treat an unknown HTTP code according to its status, an unknown frame error
as not retryable, and an unknown close code as a lost connection.

HTTP errors are \`application/problem+json\` (RFC 9457) with \`type\`, \`title\`, \`status\`, \`code\` and often \`detail\`. A refused bid also has
\`askingBid\` and \`closesAt\` where they help. Statuses 429 and 503 come with \`Retry-After\`.

## Rejections

These are HTTP errors and, except for \`outcome_unknown\`, also the \`code\` of \`bid_rejected\` and \`order_rejected\` frames. Some have a
second status:

* \`bid_too_low\` and \`bid_too_high\` are 422 while nobody has bid.
* \`state_changed\` is 412 if \`If-Match\` names another version.
* \`outcome_unknown\` is 409 for a retry so old that its first response has been forgotten. Retrying again does not help; read the
  auction to see what counted.

${formatProblems(codes.filter(isRejectionCode))}

## Other HTTP errors

${formatProblems(codes.filter((code) => !isRejectionCode(code)))}

## Frame errors

These are the \`code\` of \`{type: "error"}\`. If *retry* is yes, send the same frame with the same \`requestId\` after a pause; it counts
once. Never retry an error that has \`final: true\`.

${formatTable(['code', 'retry', 'meaning'], errors)}

## Close codes

*Soon* means reconnect with backoff and jitter, *later* means start with the longest backoff, and *never* means that the same would happen again.

${formatTable(['code', 'reason', 'reconnect', 'meaning'], closes)}

## Notifications

These are the \`kind\` in the \`data\` of each CloudEvent. The event's \`type\` is \`martillo.<kind in lower case>.v1\`.

${formatTable(['code', 'meaning'], kinds)}
`
}
