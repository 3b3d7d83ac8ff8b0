/** Shows what each column of a catalogue becomes, with a tick box to publish a column that looks private. */
import { type Column, canBeMadePublic } from '../../core/catalogue/columns.ts'
import { h, setText, show } from '../base/dom.ts'
import { table } from '../base/panels.ts'
import { t } from '../base/text.ts'

function describeFinding({ kind, line }: NonNullable<Column['found']>): string {
  return {
    email: t`Line ${line} seems to contain an e-mail address.`,
    phone: t`Line ${line} seems to contain a phone number.`,
    bank: t`Line ${line} seems to contain bank details.`,
    address: t`Line ${line} seems to contain a postal address.`,
    reserve: t`Line ${line} seems to contain a reserve.`,
  }[kind]
}

function describeUse({ field, found, reason, use }: Column, isMadePublic: boolean): string {
  const finding = found === undefined ? '' : describeFinding(found)
  if (field === 'reserve')
    return isMadePublic ? t`The reserve, shown to everyone.` : t`The reserve. It stays secret.`
  if (use === 'secret') return t`Part of the lot. It stays secret.`
  if (use === 'field') return `${t`Part of the lot. Everyone can see it.`} ${finding}`
  if (isMadePublic || reason === undefined) return t`Shown as a detail on the lot’s page.`
  const why = {
    private_heading: t`The heading looks private.`,
    private_value: finding,
    no_heading: t`The column has no heading.`,
    result: t`This is a result from an earlier sale.`,
    unknown_field: t`Lots do not have this field.`,
  }[reason]
  return `${t`Not imported.`} ${why}`
}

/** Sentences for the confirmation: the facts that become public, the columns that are left out, and any warnings. */
export function summarizeColumns(columns: readonly Column[]): string[] {
  const list = (keep: (column: Column) => boolean): string =>
    columns
      .filter((column) => column.heading !== '' && keep(column))
      .map(({ heading }) => heading)
      .join(', ')
  const facts = list(({ isMadePublic, use }) => use === 'fact' || isMadePublic === true)
  const leftOut = list(({ use }) => use === 'left_out')
  return [
    ...(facts === '' ? [] : [t`Public details: ${facts}.`]),
    ...(leftOut === '' ? [] : [t`Not imported: ${leftOut}.`]),
    ...columns.flatMap(({ found, heading, use }) =>
      use === 'field' && found !== undefined ? [`${heading}: ${describeFinding(found)}`] : [],
    ),
  ]
}

export class ColumnsPreview {
  readonly element: HTMLElement = h('div', { class: 'stack', hidden: true })
  readonly #ticked = new Set<string>()

  /** The headings that the seller ticked. */
  get publicColumns(): readonly string[] {
    return [...this.#ticked]
  }

  /** Forgets the ticks, which were given for another file. */
  clear(): void {
    this.#ticked.clear()
    show(this.element, false)
  }

  show(columns: readonly Column[]): void {
    this.element.replaceChildren(
      h('h3', {}, t`How each column is imported`),
      table(columns, '', [
        [t`Column`, ({ heading }) => heading],
        [t`Example`, ({ example }) => example],
        [t`Imported as`, (column) => this.#useCell(column)],
      ]),
    )
    show(this.element, columns.length > 0)
  }

  #useCell(column: Column): HTMLElement {
    const { heading } = column
    const checked = column.isMadePublic === true
    const text = h('div', {}, describeUse(column, checked))
    if (!canBeMadePublic(column)) return text
    const box = h('input', { type: 'checkbox', checked })
    box.addEventListener('change', () => {
      if (box.checked) this.#ticked.add(heading)
      else this.#ticked.delete(heading)
      setText(text, describeUse(column, box.checked))
    })
    return h('div', {}, text, h('label', { class: 'check' }, box, t`Publish “${heading}”`))
  }
}
