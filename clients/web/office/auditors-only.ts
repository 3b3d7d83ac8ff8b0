/** The logs and the reports are reached by their addresses, often by somebody who has not signed in. */
import { ProblemError } from '../../core/index.ts'
import { InputError } from '../base/errors.ts'
import { t } from '../base/text.ts'

export function askForAuditor(error: unknown): never {
  const isDenied = error instanceof ProblemError && [401, 403].includes(error.problem.status)
  throw isDenied ? new InputError(t`Sign in as an operator or an auditor to see this.`) : error
}
