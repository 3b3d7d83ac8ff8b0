/** The fields of a sale that need more than a text box: its kind, its cover picture and its increments. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { useId } from 'preact/hooks'
import { defaultIncrements } from '../../../../protocol/money.ts'
import { findKindIncrements, type SaleKind } from '../../../../protocol/sales/sale-kinds.ts'
import { messageOf } from '../../base/errors.ts'
import { shortMoney } from '../../base/money-text.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { type Bound, Field } from '../../base/ui/form.tsx'
import { Picture } from '../../base/ui/picture.tsx'
import { pictureTypes, uploadPicture } from '../picture-upload.ts'
import { Section } from './form-parts.tsx'
import { formatIncrements } from './increments.ts'
import type { Pair } from './lot-values.ts'
import { PairList } from './pair-list.tsx'
import { kindNames, type SaleValues, saleLabels } from './sale-values.ts'

const kindHints: readonly (readonly [SaleKind, string])[] = [
  ['silent', t`For a gala or fundraiser. Guests bid from their phones, and all lots close together.`],
  ['live', t`An auctioneer calls each lot, and takes bids from the room, by telephone and online.`],
  ['timed', t`Online bidding over several days. The lots close one after another.`],
]

export function KindChoice({
  kind,
  isLocked,
}: {
  readonly kind: Bound<SaleKind>
  readonly isLocked: boolean
}): JSX.Element {
  const id = `kind-${useId()}`
  return (
    <fieldset class="office-choices" disabled={isLocked}>
      <legend class="field-label">{saleLabels.kind}</legend>
      <div class="kind-choices">
        {kindHints.map(([one, hint]) => (
          <div key={one} class="kind-choice">
            <label class="check">
              <input
                type="radio"
                name="kind"
                checked={kind.value === one}
                aria-describedby={`${id}-${one}`}
                onChange={() => {
                  kind.value = one
                }}
              />
              {kindNames[one]}
            </label>
            <p class="hint" id={`${id}-${one}`}>
              {hint}
            </p>
          </div>
        ))}
      </div>
      {isLocked && <p class="hint">{t`This cannot change once the sale has lots.`}</p>}
    </fieldset>
  )
}

interface CoverFieldProps {
  readonly cover: Bound<SaleValues['coverPicture']>
  /** The upload in flight, for which the form waits before it saves. */
  readonly upload: Bound<Promise<void> | undefined>
}

export function CoverField({ cover, upload }: CoverFieldProps): JSX.Element {
  const { http } = useApp()
  const error = useSignal('')
  function choose(input: HTMLInputElement): void {
    const file = input.files?.[0]
    input.value = ''
    if (file === undefined) return
    error.value = ''
    upload.value = uploadPicture(http, file).then((image) => {
      cover.value = image
    })
    upload.value
      .catch((failure: unknown) => {
        error.value = messageOf(failure)
      })
      .finally(() => {
        upload.value = undefined
      })
  }
  return (
    <div class="cover-field">
      <Picture image={cover.value ?? undefined} />
      <div class="stack">
        <Field
          label={saleLabels.coverPicture}
          name="coverPicture"
          optional
          hint={t`Shown at the top of the sale’s page, and when someone shares its link.`}
        >
          {(control) => (
            <input
              {...control}
              type="file"
              accept={pictureTypes}
              disabled={upload.value !== undefined}
              onChange={(event) => choose(event.currentTarget)}
            />
          )}
        </Field>
        {upload.value && <p class="hint" role="status">{t`Uploading pictures: ${1} left.`}</p>}
        {error.value && (
          <p class="fault" role="alert">
            {error.value}
          </p>
        )}
        {cover.value && (
          <div class="actions">
            <button
              type="button"
              class="button button-small"
              onClick={() => {
                cover.value = null
              }}
            >{t`Remove the picture`}</button>
          </div>
        )}
      </div>
    </div>
  )
}

interface IncrementsEditorProps {
  /** Without rows, the sale uses the default of its kind. */
  readonly rows: Bound<readonly Pair[]>
  readonly kind: SaleKind
  readonly currency: string
  readonly hasBids: boolean
}

export function IncrementsEditor({ rows, kind, currency, hasBids }: IncrementsEditorProps): JSX.Element {
  const ofKind = findKindIncrements(kind, currency)
  const standard = ofKind ?? defaultIncrements(currency)
  const isStandard = rows.value.length === 0
  return (
    <Section
      title={saleLabels.increments}
      hint={
        hasBids
          ? t`A change applies only to lots that have no bids yet.`
          : t`How much each bid must add to the price.`
      }
    >
      {!isStandard && (
        <div class="stack sale-increments">
          <p class="hint">{t`An increment is an amount, or a percentage such as 10%.`}</p>
          <div class="pair-row field-label" aria-hidden="true">
            <span>{t`From (${currency})`}</span>
            <span>{t`Increment`}</span>
          </div>
          <PairList
            name="increments"
            pairs={rows}
            add={t`Add a row`}
            label={(number) => t`Row ${number}`}
            sides={(row) => [t`${row}: from`, t`${row}: increment`]}
          />
        </div>
      )}
      {/* A timed sale follows the deployment's table, which most staff cannot read. */}
      {isStandard && ofKind === undefined && <p>{t`The standard increments apply.`}</p>}
      {isStandard && ofKind !== undefined && (
        <ul class="sale-steps">
          {standard.map(({ from, step }) => (
            <li key={from}>
              <strong>+{shortMoney(step, currency)}</strong> {t`from ${shortMoney(from, currency)}`}
            </li>
          ))}
        </ul>
      )}
      <div class="actions">
        <button
          type="button"
          class="button button-small"
          onClick={() => {
            rows.value = isStandard ? formatIncrements(standard, currency) : []
          }}
        >
          {isStandard ? t`Change the increments` : t`Use the standard increments`}
        </button>
      </div>
    </Section>
  )
}
