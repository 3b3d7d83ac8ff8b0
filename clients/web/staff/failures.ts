/** Explains why a request about money failed, in words that tell a cashier what to do next. */
import { ClientError, ProblemError } from '../../core/index.ts'
import { InputError } from '../base/errors.ts'
import { t } from '../base/text.ts'
import { FieldError } from '../base/ui/form.tsx'

/** Whether the server may have recorded the request although it did not confirm it. */
export const isOutcomeUnknown = (error: unknown): boolean =>
  error instanceof ClientError || (error instanceof ProblemError && error.problem.status >= 500)

export const balanceChanged = (): InputError =>
  new InputError(
    t`The amount owed has changed, perhaps at another desk. Check the invoice before you take or return any money.`,
  )

const referenceUsed = (): FieldError =>
  new FieldError('reference', t`This reference has already been used for another payment.`)

export function explainFailure(error: unknown): unknown {
  if (isOutcomeUnknown(error))
    return new InputError(
      t`The server did not confirm this. Press the button again: it will be recorded only once.`,
    )
  const code: string | undefined = error instanceof ProblemError ? error.problem.code : undefined
  if (code === 'balance_changed') return balanceChanged()
  if (code === 'reference_used') return referenceUsed()
  return error
}
