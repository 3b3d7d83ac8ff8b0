/** Adds a walk-in, and warns when a similar person is already known. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { RequestId, SaleId } from '../../../../protocol/ids.ts'
import type { DuplicateBody, PersonBody } from '../../../../protocol/office/guests.ts'
import { apiOf } from '../../../core/api/index.ts'
import { newId, ProblemError } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { Form } from '../../base/ui/form.tsx'
import { Contact, Name } from '../../staff/parts.tsx'
import {
  blameField,
  DetailFields,
  PaddleField,
  readDetails,
  readPaddle,
  type SaleChoice,
  SaleField,
  useDetails,
  useSaleId,
} from './fields.tsx'

interface AddPersonProps extends SaleChoice {
  readonly onAdded: (person: PersonBody) => void
  /** The reader chose a known person instead, for the paddle number and the sale in the form. */
  readonly onChosen: (person: PersonBody, paddle: number | undefined, saleId: string) => void
  readonly onClose: () => void
}

const matchWords = { email: t`same e-mail`, phone: t`same phone`, name: t`same name` }

export function AddPersonDialog(props: AddPersonProps): JSX.Element {
  const { http } = useApp()
  const details = useDetails()
  const saleId = useSaleId(props)
  const paddle = useSignal('')
  const duplicates = useSignal<readonly DuplicateBody[] | undefined>(undefined)
  // A retry after a lost response reuses the key, and so adds nobody twice.
  const key = useSignal(newId() as RequestId)

  function forgetWarning(): void {
    duplicates.value = undefined
    key.value = newId() as RequestId
  }
  async function add(): Promise<void> {
    const number = saleId.value === '' ? undefined : readPaddle(paddle)
    const person = {
      name: '',
      ...readDetails(details),
      ...(saleId.value !== '' && { saleId: saleId.value as SaleId }),
      ...(number !== undefined && { paddle: number }),
      ...(duplicates.value !== undefined && { allowDuplicate: true }),
    }
    try {
      props.onAdded(await apiOf(http).addPerson({ body: person, idempotencyKey: key.value }))
    } catch (error) {
      if (!(error instanceof ProblemError) || error.problem.code !== 'likely_duplicate') blameField(error)
      forgetWarning()
      duplicates.value = error.problem.duplicates ?? []
    }
  }

  return (
    <Dialog title={t`Add a person`} onClose={props.onClose}>
      <Form submit={duplicates.value === undefined ? t`Add` : t`Add as a different person`} onSubmit={add}>
        <div class="stack" onInput={forgetWarning}>
          <DetailFields details={details} />
          {props.sales.length > 0 && <SaleField sales={props.sales} value={saleId} />}
          {saleId.value !== '' && (
            <PaddleField
              value={paddle}
              hint={t`The number on the printed paddle. Leave it empty for the next free number.`}
            />
          )}
        </div>
        {duplicates.value !== undefined && (
          <Duplicates
            people={duplicates.value}
            onChosen={(person) => props.onChosen(person, readPaddle(paddle), saleId.value)}
          />
        )}
      </Form>
    </Dialog>
  )
}

function Duplicates({
  people,
  onChosen,
}: {
  readonly people: readonly DuplicateBody[]
  readonly onChosen: (person: PersonBody) => void
}): JSX.Element {
  return (
    <div class="office-warning" role="alert" ref={(box) => box?.scrollIntoView({ block: 'center' })}>
      <strong>{t`This person may already be registered.`}</strong>
      {people.map((person) => (
        <div class="actions" key={person.id}>
          <p>
            <Name name={person.name} /> ({person.matches.map((match) => matchWords[match]).join(', ')})
            <br />
            <Contact email={person.email} phone={person.phone} />
          </p>
          <button
            type="button"
            class="button button-small"
            aria-label={`${t`Use this person`}: ${person.name}`}
            onClick={() => onChosen(person)}
          >{t`Use this person`}</button>
        </div>
      ))}
    </div>
  )
}
