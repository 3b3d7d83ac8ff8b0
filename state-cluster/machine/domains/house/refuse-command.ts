/**
 * refuse_command: refuses a command that not every replica can apply.
 *
 * Input: the request, unless the command had no id. Replies: terms_invalid; to a known request what that gets in any case.
 * Events: none. Leaves to admission.ts which commands are refused so.
 *
 * Invariant: what was refused so does not count later, when every replica can apply it.
 * Source: docs/reference/spec.md REQUEST7, COMPAT8.
 */
import type { ApplyContext, Reply } from '../../domain.ts'
import { refuse } from '../../refuse.ts'
import type { RefuseCommand } from './commands.ts'

export function refuseCommand(context: ApplyContext, { request }: RefuseCommand): Reply {
  return request === undefined ? refuse('terms_invalid') : context.refuseRequest(request)
}
