/**
 * refuse_command: refuses a command that not every replica can apply.
 *
 * Input: the request, if the command had an id. Replies: terms_invalid, or a known request's usual reply.
 * Events: none.
 *
 * admission.ts decides which commands to refuse. The refusal is remembered, so that a retry does not succeed
 * later, when every replica can apply the command.
 *
 * Source: docs/reference/spec.md REQUEST7, COMPAT8.
 */
import type { ApplyContext, Reply } from '../../core/domain.ts'
import { refuse } from '../../core/refuse.ts'
import type { RefuseCommand } from './commands.ts'

export function refuseCommand(context: ApplyContext, { request }: RefuseCommand): Reply {
  return request === undefined ? refuse('terms_invalid') : context.refuseRequest(request)
}
