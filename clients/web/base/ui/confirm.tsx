/** A confirmation dialog for irreversible actions. Pages open it with `app.ask`. */

import { render } from 'preact'
import { t } from '../text.ts'
import { SubmitButton } from './button.tsx'
import type { Question } from './question.ts'

/**
 * Resolves with true only if the confirm button is pressed. `deed` labels that button, and `home` is a parent in
 * which the dialog's styles apply.
 */
export function askTwice(question: Question, deed: string, home: Node = document.body): Promise<boolean> {
  const dialog = home.appendChild(document.createElement('dialog'))
  dialog.className = 'dialog'
  dialog.setAttribute('aria-labelledby', 'question')
  const confirm = (event: Event): void => {
    event.preventDefault()
    dialog.close(deed)
  }
  render(
    <>
      <p id="question">
        {typeof question !== 'string' && 'person' in question && (
          <strong class="question-subject">
            <bdi>{question.person}</bdi> · {question.amount}{' '}
          </strong>
        )}
        {typeof question === 'string' ? question : question.text}
      </p>
      <form class="dialog-buttons" onSubmit={confirm}>
        <button type="button" class="button button-quiet" onClick={() => dialog.close()}>{t`Go back`}</button>
        <SubmitButton>{deed}</SubmitButton>
      </form>
    </>,
    dialog,
  )
  dialog.showModal()
  return new Promise((resolve) => {
    dialog.addEventListener('close', () => {
      dialog.remove()
      resolve(dialog.returnValue === deed)
    })
  })
}

/** Answers every open question with no, because the page that asked it is being left. */
export function declineQuestions(): void {
  for (const question of document.querySelectorAll('#question')) question.closest('dialog')?.close()
}
