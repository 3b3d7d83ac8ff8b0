/** Forms, labelled fields and buttons that send a request. Each runs one request at a time and shows its failure. */

import { useSignal } from '@preact/signals'
import { type ComponentChildren, createContext, type JSX } from 'preact'
import { useContext, useId } from 'preact/hooks'
import { messageOf } from '../errors.ts'
import { t } from '../text.ts'
import { useApp } from './app-context.ts'
import { Button, SubmitButton, type WhyDisabled } from './button.tsx'
import { noteOwnChange } from './own-changes.ts'
import type { Stake } from './use-tap-guard.ts'

/** Thrown by a form's `onSubmit` to show `message` under the field with that `name`. */
export class FieldError extends Error {
  readonly fieldName: string
  constructor(fieldName: string, message: string) {
    super(message)
    this.fieldName = fieldName
  }
}

const FieldErrorContext = createContext<FieldError | undefined>(undefined)

interface FormProps {
  /** The text of the submit button. */
  readonly submit: string
  /** May resolve with a confirmation to show. Throw `FieldError` or `InputError` for input that must be corrected. */
  readonly onSubmit: () => Promise<unknown>
  /** More buttons, shown beside the submit button. */
  readonly buttons?: ComponentChildren
  /** Keeps the submit button in view on an office page. In a dialog it always is. */
  readonly isLong?: boolean
  /** Name it if the button commits money. */
  readonly stake?: Stake | undefined
  readonly children?: ComponentChildren
}

export function Form({ submit, onSubmit, buttons, isLong, stake, children }: FormProps): JSX.Element {
  const isBusy = useSignal(false)
  const fieldError = useSignal<FieldError | undefined>(undefined)
  const message = useSignal({ text: '', tone: 'good' })

  async function run(form: HTMLFormElement): Promise<void> {
    isBusy.value = true
    fieldError.value = undefined
    message.value = { text: '', tone: 'good' }
    try {
      const text = await onSubmit()
      if (typeof text === 'string') message.value = { text, tone: 'good' }
    } catch (error) {
      const control = error instanceof FieldError && form.elements.namedItem(error.fieldName)
      if (error instanceof FieldError && control instanceof HTMLElement) {
        fieldError.value = error
        for (const fold of form.querySelectorAll('details')) if (fold.contains(control)) fold.open = true
        control.focus()
      } else
        message.value = { text: error instanceof FieldError ? error.message : messageOf(error), tone: 'bad' }
    } finally {
      isBusy.value = false
      noteOwnChange()
    }
  }

  return (
    <form
      class={isLong ? 'form stack form-long' : 'form stack'}
      onSubmit={(event) => {
        event.preventDefault()
        if (!isBusy.value) void run(event.currentTarget)
      }}
      onInput={() => {
        // The last result describes input that is no longer there.
        if (message.value.text !== '') message.value = { text: '', tone: 'good' }
      }}
    >
      <FieldErrorContext.Provider value={fieldError.value}>{children}</FieldErrorContext.Provider>
      <div class="actions">
        <SubmitButton isBusy={isBusy.value} stake={stake}>
          {submit}
        </SubmitButton>
        {buttons}
        <p class="message" role="status" data-tone={message.value.tone}>
          {message.value.text}
        </p>
      </div>
    </form>
  )
}

interface Labelled {
  readonly label: string
  /** Identifies the field in a `FieldError`. */
  readonly name: string
  readonly hint?: string | undefined
  /** Adds the word "optional" to the label. */
  readonly optional?: boolean
  /** Is shown in place of the hint. */
  readonly whyDisabled?: WhyDisabled
}

/** The attributes that tie a control to its label, hint and error. */
interface ControlProps {
  readonly id: string
  readonly name: string
  readonly 'aria-describedby': string
  readonly 'aria-invalid': boolean
}

/** A label, a hint and an error around any control: `<Field …>{(control) => <select {...control} />}</Field>`. */
export function Field(
  props: Labelled & { readonly children: (control: ControlProps) => ComponentChildren },
): JSX.Element {
  const { label, name, optional, children } = props
  const hint = props.whyDisabled || props.hint
  // `useId` repeats between separately mounted trees, so the name is part of the id.
  const id = `${name}-${useId()}`
  const fieldError = useContext(FieldErrorContext)
  const error = fieldError?.fieldName === name ? fieldError.message : undefined
  return (
    <div class="field">
      <label class="field-label" for={id}>
        {label}
        {optional && <span class="field-optional">{t`optional`}</span>}
      </label>
      <div class="field-row">
        {children({
          id,
          name,
          'aria-describedby': `${id}-fault ${id}-hint`,
          'aria-invalid': error !== undefined,
        })}
      </div>
      <p class="fault" id={`${id}-fault`} role="alert" hidden={error === undefined}>
        {error}
      </p>
      <p class="hint" id={`${id}-hint`} hidden={hint === undefined}>
        {hint}
      </p>
    </div>
  )
}

/** A signal, or anything else that a control can read and write. */
export interface Bound<Value> {
  value: Value
}

interface TextFieldProps extends Labelled {
  readonly value: Bound<string>
  readonly type?: 'text' | 'email' | 'tel' | 'search' | 'password' | 'date' | 'datetime-local'
  readonly inputMode?: 'numeric' | 'decimal' | 'email' | 'tel'
  readonly autocomplete?: string
  readonly required?: boolean
  readonly maxLength?: number
  /** Makes the field a text area with this many lines. */
  readonly rows?: number
}

export function TextField(props: TextFieldProps): JSX.Element {
  const { value, type = 'text', inputMode, autocomplete = 'off', required, maxLength, rows } = props
  const shared = {
    value: value.value,
    autocomplete,
    required,
    readOnly: Boolean(props.whyDisabled),
    maxLength,
    inputMode,
    ...(inputMode === 'email' && { autocapitalize: 'none' as const, spellcheck: false }),
    onInput: (event: { readonly currentTarget: { readonly value: string } }): void => {
      value.value = event.currentTarget.value
    },
  }
  return (
    <Field {...props}>
      {(control) =>
        rows === undefined ? (
          <input {...control} {...shared} type={type as 'text'} />
        ) : (
          <textarea {...control} {...shared} rows={rows} />
        )
      }
    </Field>
  )
}

export function Checkbox({
  label,
  checked,
  whyDisabled,
}: {
  readonly label: string
  readonly checked: Bound<boolean>
  readonly whyDisabled?: WhyDisabled
}): JSX.Element {
  const reasonId = `reason-${useId()}`
  return (
    <>
      <label class="check">
        <input
          type="checkbox"
          checked={checked.value}
          disabled={Boolean(whyDisabled)}
          aria-describedby={whyDisabled ? reasonId : undefined}
          onChange={(event) => {
            checked.value = event.currentTarget.checked
          }}
        />
        {label}
      </label>
      {whyDisabled && (
        <p class="hint check-reason" id={reasonId}>
          {whyDisabled}
        </p>
      )}
    </>
  )
}

interface ActionButtonProps {
  readonly label: string
  /** Names the button's row for screen readers. */
  readonly about?: string
  readonly class?: string
  /** Name it if the button commits money. */
  readonly stake?: Stake | undefined
  readonly onPress: () => Promise<unknown>
}

/** A button outside a form's submission. A failure is shown as a toast. */
export function ActionButton({
  label,
  about,
  class: classes = 'button',
  stake,
  onPress,
}: ActionButtonProps): JSX.Element {
  const app = useApp()
  const isBusy = useSignal(false)
  async function press(): Promise<void> {
    if (isBusy.value) return
    isBusy.value = true
    try {
      await onPress()
    } catch (error) {
      app.say(messageOf(error), 'bad')
    } finally {
      isBusy.value = false
      noteOwnChange()
    }
  }
  return (
    <Button
      class={classes}
      stake={stake}
      aria-label={about === undefined ? undefined : `${label} ${about}`}
      isBusy={isBusy.value}
      onPress={() => void press()}
    >
      {label}
    </Button>
  )
}
