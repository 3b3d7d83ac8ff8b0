/** The preview of a letter, and the dialog that changes its words. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import {
  letterSubjectLengthMax,
  letterTextLengthMax,
} from '../../../../protocol/office/billing/letter-terms.ts'
import type { LetterBody } from '../../../../protocol/office/billing/letters.ts'
import { apiOf } from '../../../core/api/index.ts'
import { language, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded, useLoad } from '../../base/ui/load.tsx'

interface LetterProps {
  readonly address: { readonly id: string; readonly kind: string }
  readonly letter: LetterBody
}

export function LetterPreview({ address, letter }: LetterProps): JSX.Element {
  const { http } = useApp()
  const recipients = letter.recipients.filter(({ status }) => status !== 'in_credit')
  const recipientId = (recipients.find(({ status }) => status === 'due') ?? recipients[0])?.id
  const preview = useLoad(
    () => apiOf(http).previewLetter({ ...address, query: { language, recipientId } }),
    [letter],
  )
  return (
    <Loaded from={preview}>
      {({ subject, text }) => (
        <figure class="letter-preview">
          <figcaption class="hint">{t`Preview of one letter`}</figcaption>
          <strong dir="auto">{subject}</strong>
          <p dir="auto">{text.trim()}</p>
        </figure>
      )}
    </Loaded>
  )
}

interface WordingProps extends LetterProps {
  readonly title: string
  readonly hint?: string
  readonly reload: () => Promise<void>
  readonly onClose: () => void
}

export function WordingDialog({ address, hint, letter, onClose, reload, title }: WordingProps): JSX.Element {
  const app = useApp()
  const subject = useSignal(letter.subject)
  const text = useSignal(letter.text)
  const isChanged = (): boolean => subject.value !== letter.subject || text.value !== letter.text
  const mayDiscard = (): Promise<boolean> => app.ask(t`Discard the words that you wrote?`, t`Discard them`)
  async function save(): Promise<void> {
    if (isChanged())
      await apiOf(app.http).setLetter({
        ...address,
        body: { subject: subject.value.trim(), text: text.value },
      })
    await reload()
    onClose()
  }
  async function reset(): Promise<void> {
    if (!(await mayDiscard())) return
    await apiOf(app.http).resetLetter(address)
    await reload()
    onClose()
  }
  return (
    <Dialog title={title} onClose={onClose} mayClose={async () => !isChanged() || mayDiscard()}>
      <Form
        submit={t`Save and preview`}
        onSubmit={save}
        buttons={!letter.standard && <ActionButton label={t`Use the standard words`} onPress={reset} />}
      >
        <TextField
          label={t`Subject line`}
          name="subject"
          value={subject}
          maxLength={letterSubjectLengthMax}
          required
        />
        <TextField
          label={t`Your words`}
          name="text"
          value={text}
          rows={9}
          maxLength={letterTextLengthMax}
          hint={
            hint ??
            t`Plain text. {name}, {sale} and {amount} are filled in for each reader. Their lots or invoices are listed below your words.`
          }
          required
        />
      </Form>
    </Dialog>
  )
}
