/** Says how many lots and pictures wait on this device, and lists them with what their owner can do. */
import type { JSX } from 'preact'
import { newId } from '../../../../core/index.ts'
import { t } from '../../../base/text.ts'
import { useApp } from '../../../base/ui/app-context.ts'
import { LotName, RowButton } from '../../../staff/settlement-parts.tsx'
import { findPreview } from '../picture-list.tsx'
import { AddToSaleButton } from './add-to-sale.tsx'
import { useSender } from './sender.ts'
import {
  isOnlyInMemory,
  isUnsent,
  releasePictures,
  replaceEntry,
  type Unsent,
  type UnsentLot,
} from './store.ts'

/** Gives a lot a new id as a draft, so that no other tab sends or saves it. Resolves with `undefined` if one was faster. */
export async function takeForEditing(entry: UnsentLot): Promise<UnsentLot | undefined> {
  const taken = { ...entry, id: newId() }
  return (await replaceEntry(entry, { ...taken, state: 'draft' })) ? taken : undefined
}

function summarise(entries: readonly Unsent[]): string {
  const count = (state: Unsent['state']): number => entries.filter((one) => one.state === state).length
  const waiting = entries.filter(({ state }) => state === 'waiting')
  const pictures = waiting.flatMap(({ images }) => images.filter(isUnsent)).length
  const amounts = [
    waiting.length === 1 ? t`1 lot` : t`${waiting.length} lots`,
    ...(pictures === 0 ? [] : [pictures === 1 ? t`1 picture` : t`${pictures} pictures`]),
  ]

  return [
    count('refused') > 0 && t`Refused: ${count('refused')}.`,
    waiting.length > 0 && t`Waiting to send: ${amounts.join(', ')}.`,
    count('sent') > 0 && t`Added with a change: ${count('sent')}.`,
    count('draft') > 0 && t`Not finished: ${count('draft')}.`,
  ]
    .filter(Boolean)
    .join(' ')
}

interface UnsentListProps {
  readonly entries: readonly Unsent[]
  readonly isOpen?: boolean
  readonly onEdit: (entry: UnsentLot) => Promise<void>
}

export function UnsentList({ entries, isOpen, onEdit }: UnsentListProps): JSX.Element {
  const { obstacle } = useSender()
  const sent = entries.filter(({ state }) => state === 'sent')
  const needsAttention = entries.some(({ note }) => note !== undefined)
  return (
    <details class="unsent" open={isOpen} data-tone={needsAttention ? 'bad' : 'plain'}>
      <summary>
        <span role="status">{summarise(entries)}</span>
      </summary>
      {entries.some(({ state }) => state === 'waiting') && (
        <p class="hint">
          {obstacle.value} {t`Sending continues by itself while the office is open on this device.`}
        </p>
      )}
      <ul>
        {entries.map((entry) => (
          <UnsentRow key={entry.id} entry={entry} onEdit={onEdit} />
        ))}
      </ul>
      {sent.length > 1 && (
        <RowButton
          label={t`Got them all`}
          onPress={() => Promise.all(sent.map((one) => replaceEntry(one, undefined)))}
        />
      )}
    </details>
  )
}

export function StorageWarning(): JSX.Element | false {
  return (
    isOnlyInMemory.value && (
      <p
        class="fault"
        role="alert"
      >{t`This device cannot store unsent lots. Keep this page open until they are sent.`}</p>
    )
  )
}

function UnsentRow({
  entry,
  onEdit,
}: Pick<UnsentListProps, 'onEdit'> & { readonly entry: Unsent }): JSX.Element {
  const app = useApp()
  const sender = useSender()
  const { images, lot, note, state } = entry
  const mayHaveArrived =
    state === 'sent' || (state === 'waiting' && entry.kind === 'lot' && entry.attempt !== undefined)

  async function discard(): Promise<void> {
    if (
      !(await app.ask(
        t`Discard what was not sent of “${entry.title || lot}”? This cannot be undone.`,
        t`Discard`,
      ))
    )
      return
    if (await replaceEntry(entry, undefined)) await releasePictures(images)
    else app.say(t`This lot is being sent. Change it in the catalogue.`, 'bad')
  }
  async function retry(): Promise<void> {
    await replaceEntry(entry, { ...entry, state: 'waiting', note: undefined })
    void sender.send()
  }
  /** This lot first, and then the others of its sale that are stuck for the same reason. */
  const listAlike = ({ saleId }: UnsentLot): Unsent[] => [
    entry,
    ...sender.entries.value.filter(
      (one) =>
        one !== entry &&
        one.kind === 'lot' &&
        one.saleId === saleId &&
        one.state === state &&
        one.note === note,
    ),
  ]
  // The open form's sale exists, and no second dialog opens above the form.
  const mayMove =
    entry.kind === 'lot' && (state === 'refused' || state === 'draft') && sender.openId.value === undefined
  const button = (label: string, onPress: () => unknown): JSX.Element => (
    <RowButton label={label} about={t`lot ${lot}`} onPress={onPress} />
  )

  return (
    <li>
      {images[0] && <img src={findPreview(images[0])} alt="" loading="lazy" />}
      <div class="unsent-text">
        <LotName {...entry} />
        {note !== undefined && <p>{note}</p>}
      </div>
      <div class="actions">
        {state === 'sent' && button(t`Got it`, () => replaceEntry(entry, undefined))}
        {!mayHaveArrived &&
          entry.kind === 'lot' &&
          button(state === 'draft' ? t`Continue` : t`Edit`, () => onEdit(entry))}
        {state === 'refused' && button(t`Try again`, retry)}
        {mayMove && <AddToSaleButton entries={listAlike(entry)} about={t`lot ${lot}`} />}
        {!mayHaveArrived && button(t`Discard`, discard)}
      </div>
    </li>
  )
}
