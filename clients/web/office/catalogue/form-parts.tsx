/** Components that the sale form, the lot form and the table of lots share. */
import type { ComponentChildren, JSX } from 'preact'
import { useRef } from 'preact/hooks'
import { reasonLengthMax } from '../../../../protocol/limits.ts'
import { t } from '../../base/text.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { type Bound, FieldError, TextField } from '../../base/ui/form.tsx'
import { askToDiscard } from '../../base/unsaved.ts'
import './catalogue.css'

interface EditDialogProps {
  readonly title: string
  readonly onClose: () => void
  /** The form reports through `unsaved` whether it has changes. */
  readonly children: (unsaved: Bound<boolean>) => ComponentChildren
}

/** A wide dialog that asks before it discards changes. */
export function EditDialog({ title, onClose, children }: EditDialogProps): JSX.Element {
  const unsaved = useRef({ value: false }).current
  return (
    <Dialog title={title} onClose={onClose} mayClose={async () => !unsaved.value || (await askToDiscard())}>
      <div class="office-wide stack">{children(unsaved)}</div>
    </Dialog>
  )
}

interface SectionProps {
  readonly title: string
  readonly hint?: string | undefined
  readonly isPrivate?: boolean
  readonly children: ComponentChildren
}

export function Section({ title, hint, isPrivate, children }: SectionProps): JSX.Element {
  return (
    <div class={isPrivate ? 'stack staff-only' : 'stack office-section'}>
      <div>
        <h3>{title}</h3>
        {hint !== undefined && <p class="hint">{hint}</p>}
      </div>
      {children}
    </div>
  )
}

export function ReasonField({
  reason,
  isRequired,
}: {
  readonly reason: Bound<string>
  readonly isRequired: boolean
}): JSX.Element {
  return (
    <TextField
      label={t`Reason for the change`}
      name="reason"
      value={reason}
      optional={!isRequired}
      maxLength={reasonLengthMax}
      hint={t`It is recorded with the change, and bidders can read it.`}
    />
  )
}

/** Returns the part of a request that carries the reason. */
export function readReason(text: string, isRequired: boolean): { readonly reason?: string } {
  if (text.trim() !== '') return { reason: text.trim() }
  if (isRequired) throw new FieldError('reason', t`There are bids already. Enter a reason for the change.`)
  return {}
}

/** `fields` lists what the other person changed, and may be empty. */
export const describeConflict = (fields: string): string =>
  fields === ''
    ? t`Someone else made a change while you were editing. Your changes are kept here. Check them and save again.`
    : t`Someone else changed this while you were editing: ${fields}. Your changes are kept here. Check them and save again.`
