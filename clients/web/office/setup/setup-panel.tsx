/** The frame that e-mail, texts, cards and backup share: a summary, fields, and the buttons Save, Test and Turn off. */
import { useSignal } from '@preact/signals'
import type { ComponentChildren, JSX } from 'preact'
import { useRef } from 'preact/hooks'
import type { SetupPart, SetupStatus } from '../../../../protocol/office/setup.ts'
import { apiOf } from '../../../core/api/index.ts'
import { ProblemError } from '../../../core/index.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, type Bound, Form, TextField } from '../../base/ui/form.tsx'
import { Panel } from '../../staff/parts.tsx'

export interface PartProps<Part extends SetupPart> {
  readonly status: SetupStatus[Part]
}

type FieldOptions = Partial<Parameters<typeof TextField>[0]>

interface Fields {
  bind(name: string): Bound<string>
  /** The named fields that are not empty. */
  read(...names: string[]): Record<string, string>
  text(name: string, label: string, options?: FieldOptions): JSX.Element
  secret(name: string, label: string, hint?: string): JSX.Element
  /** Forgets what was typed, so that the fields follow a colleague's later changes. */
  clear(): void
}

/** A field shows what was typed, or else its value in `status`, or else its default. */
export function useFields(
  status: SetupStatus[SetupPart],
  defaults: Readonly<Record<string, string>> = {},
): Fields {
  const typed = useSignal<Readonly<Record<string, string>>>({})
  const isFixed = (name: string): boolean => status.fixedFields?.includes(name) === true
  const bind = (name: string): Bound<string> => ({
    get value() {
      return String(typed.value[name] ?? Reflect.get(status, name) ?? defaults[name] ?? '')
    },
    set value(text) {
      if (!isFixed(name)) typed.value = { ...typed.value, [name]: text }
    },
  })
  const text: Fields['text'] = (name, label, options) => (
    <TextField
      key={name}
      name={name}
      label={label}
      value={bind(name)}
      {...options}
      whyDisabled={isFixed(name) && t`Fixed by the server’s own settings.`}
    />
  )
  return {
    bind,
    text,
    clear() {
      // The address for the test is no setting, so it stays.
      typed.value = { testTo: bind('testTo').value }
    },
    read: (...names) =>
      Object.fromEntries(names.map((name) => [name, bind(name).value.trim()]).filter(([, value]) => value)),
    secret: (name, label, hint) =>
      text(name, label, {
        type: 'password',
        autocomplete: 'new-password',
        hint: status.on ? t`Leave it empty to keep the saved one.` : hint,
      }),
  }
}

interface SetupPanelProps extends PartProps<SetupPart> {
  readonly part: SetupPart
  readonly title: string
  readonly summary: string
  /** Shown when the test has passed. */
  readonly passed: string
  /** Asked before saving. */
  readonly question?: string | false
  readonly readBody: () => object
  readonly onSaved: () => void
  readonly children: ComponentChildren
}

const operations = {
  mail: 'setUpMail',
  texts: 'setUpTexts',
  cards: 'setUpCards',
  backup: 'setUpBackup',
} as const

export function SetupPanel(props: SetupPanelProps): JSX.Element {
  const { part, passed, question, status } = props
  const app = useApp()
  const testButton = useRef<HTMLButtonElement>(null)
  const isTest = useRef(false)
  async function submit(): Promise<string | undefined> {
    const dryRun = isTest.current
    if (!dryRun && question && !(await app.ask(question, t`Save`))) return undefined
    // The fields are read by name, so only the server can check them.
    await apiOf(app.http)
      [operations[part]]({ body: { ...props.readBody(), dryRun } as never })
      .catch((error: unknown) => {
        const isRefusal = error instanceof ProblemError && error.problem.code === 'terms_invalid'
        throw isRefusal
          ? new InputError(t`The test failed, and nothing was changed. ${error.problem.detail ?? ''}`)
          : error
      })
    if (dryRun) return t`${passed} Press Save to use these settings.`
    props.onSaved()
    return t`${passed} The settings are saved and in use.`
  }
  async function turnOff(): Promise<void> {
    if (
      !(await app.ask(t`Turn this off? To turn it on again, you must enter its settings again.`, t`Turn off`))
    )
      return
    await apiOf(app.http).turnOffSetup({ body: { part } })
  }
  const buttons = (
    <>
      <button type="submit" class="button" ref={testButton}>{t`Test`}</button>
      {status.on && <ActionButton class="button button-quiet" label={t`Turn off`} onPress={turnOff} />}
    </>
  )
  return (
    <Panel title={props.title}>
      <p class="setup-text">{props.summary}</p>
      {status.fixed ? (
        <p class="hint">{t`Fixed by the server’s own settings.`}</p>
      ) : (
        // The Enter key clicks Save, so the last click always tells which button submits.
        <div
          onClickCapture={({ target }) => {
            isTest.current = target === testButton.current
          }}
        >
          <Form submit={t`Save`} onSubmit={submit} buttons={buttons} isLong>
            {props.children}
          </Form>
        </div>
      )}
    </Panel>
  )
}
