/**
 * refuse_command: refuses a command that not every replica can apply.
 *
 * Input: the request, if the command had an id. Replies: terms_invalid, or a known request's usual reply.
 * Events: none.
 *
 * proposal-rules.ts decides which commands to refuse. The refusal is remembered, so that a retry does not succeed
 * later, when every replica can apply the command.
 *
 * Source: docs/internals/spec.md REQUEST7, COMPAT8.
 */

import { optional } from '../../../../lib/wire/codec.ts'
import { declareCommand } from '../../core/command.ts'
import { refuse } from '../../core/refuse.ts'
import { refusedRequest } from '../../core/requested.ts'

/** The leader logs this in place of a command that not every replica can apply. It is safe to repeat. */
export const refuseCommandCommand = declareCommand('refuse_command', 21, {
  /** Absent: the command had no request id. */
  request: optional(refusedRequest),
}).as({
  mayRepeat: true,
  run(context, { request }) {
    return request === undefined ? refuse('terms_invalid') : context.refuseRequest(request)
  },
})
