/** The preview of a letter, and the dialog that changes its words. */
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
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { isEmpty, useEdits } from '../../staff/edits.ts'

interface LetterProps {
  readonly address: { readonly id: string; readonly kind: string }
  readonly letter: LetterBody
}

export function LetterPreview({ address, letter }: LetterProps): JSX.Element {
  const recipients = letter.recipients.filter(({ status }) => status !== 'in_credit')
  const recipientId = (recipients.find(({ status }) => status === 'due') ?? recipients[0])?.id
  const preview = useLive(
    (http) => apiOf(http).previewLetter({ ...address, query: { language, recipientId } }),
    [address.id, address.kind, recipientId],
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
  readonly onClose: () => void
}

export function WordingDialog({ address, hint, letter, onClose, title }: WordingProps): JSX.Element {
  const app = useApp()
  const { bind, changes, values } = useEdits({ subject: letter.subject, text: letter.text })
  const isChanged = !isEmpty(changes)
  const mayDiscard = (): Promise<boolean> => app.ask(t`Discard the words that you wrote?`, t`Discard them`)
  async function save(): Promise<void> {
    if (isChanged)
      await apiOf(app.http).setLetter({
        ...address,
        body: { subject: values.subject.trim(), text: values.text },
      })
    onClose()
  }
  async function reset(): Promise<void> {
    if (!(await mayDiscard())) return
    await apiOf(app.http).resetLetter(address)
    onClose()
  }
  return (
    <Dialog title={title} onClose={onClose} mayClose={async () => !isChanged || mayDiscard()}>
      <Form
        submit={t`Save and preview`}
        onSubmit={save}
        buttons={!letter.standard && <ActionButton label={t`Use the standard words`} onPress={reset} />}
      >
        <TextField
          label={t`Subject line`}
          name="subject"
          value={bind('subject')}
          maxLength={letterSubjectLengthMax}
          required
        />
        <TextField
          label={t`Your words`}
          name="text"
          value={bind('text')}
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
