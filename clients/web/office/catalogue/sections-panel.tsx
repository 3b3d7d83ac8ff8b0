/** Lists, adds, edits and removes the sections of a sale, and moves lots into them. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { titleLengthMax } from '../../../../protocol/limits.ts'
import type { LotOutcome } from '../../../../protocol/sales/lot-batch.ts'
import { lotsPerBatchMax } from '../../../../protocol/sales/lots.ts'
import { hasAuctioneer } from '../../../../protocol/sales/sale-kinds.ts'
import type { SectionBody } from '../../../../protocol/sales/sections.ts'
import { apiOf } from '../../../core/api/index.ts'
import { splitBatches } from '../../../core/batches.ts'
import { findSection } from '../../auction/sale-words.ts'
import type { App } from '../../base/app.ts'
import { InputError, messageOf } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { ActionButton, type Bound, Checkbox, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { type Catalogue, loadCatalogue, narrowCatalogue } from '../../staff/catalogue.ts'
import { type Edits, isConflict, useEdits } from '../../staff/edits.ts'
import { isRefusal } from '../../staff/lot-entry.tsx'
import { loadOutline } from '../../staff/lot-outline.ts'
import { Menu } from '../../staff/menu.tsx'
import { Name, Panel, SelectField } from '../../staff/parts.tsx'
import { RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { describeConflict, EditDialog, ReasonField, readReason } from './form-parts.tsx'
import { confirmEmptiedBook, confirmVoiding, voidsHiddenBids } from './hidden-bids.ts'
import { hasEnded } from './lot-fields.tsx'
import { formatSection, pickLots, readSection, type SectionValues } from './section-values.ts'
import { refuseEarlierClose } from './whole-sale.ts'
import { type CatalogueDialogProps, type SaleProps, useCatalogueDialog } from './with-catalogue.tsx'

const hasBids = ({ lots }: Catalogue): boolean => lots.some(({ terms }) => terms.hasBids)

export function SectionsPanel(props: SaleProps): JSX.Element {
  const app = useApp()
  const { zone } = props
  const { sale } = props.catalogue
  const { sections = [] } = sale
  const open = useCatalogueDialog(props)
  const sizes = useLive((http) => loadOutline(http, sale.id), [sale.id]).data?.sections

  const countLots = ({ id }: SectionBody): number | undefined =>
    sizes && (sizes.find((one) => one.id === id)?.lots ?? 0)
  const edit = (id?: string) => () =>
    open((seen) => (
      <EditDialog title={t`Section`} onClose={seen.onClose}>
        {(unsaved) => <SectionForm {...seen} id={id} unsaved={unsaved} />}
      </EditDialog>
    ))
  async function remove({ id, title }: SectionBody): Promise<void> {
    const published = sale.draft ? [] : narrowCatalogue(await loadCatalogue(app.http, sale.id), id).lots
    if (published.some(({ terms }) => !hasEnded(terms)))
      throw new InputError(t`This section still has lots on sale. Move them or close it first.`)
    if (!(await app.ask(t`Remove the section “${title}”? Its lots stay in the sale.`, t`Remove`))) return
    const others = sections.filter((one) => one.id !== id)
    await apiOf(app.http).editSale({
      id: sale.id,
      body: {
        sections: others,
        version: sale.version,
        reason: t`A section was removed.`,
      },
    })
  }
  const actions = (section: SectionBody): JSX.Element => (
    <Menu
      about={section.title}
      beside={
        <>
          <RowButton label={t`Edit`} about={section.title} onPress={edit(section.id)} />
          <RowButton label={t`Remove`} about={section.title} onPress={() => remove(section)} />
        </>
      }
    />
  )
  const describeClose = ({ closesAt = sale.closesAt, mode }: SectionBody): string =>
    hasAuctioneer({ mode }) ? t`Live auction` : closesAt === undefined ? '–' : momentInWords(closesAt, zone)
  return (
    <Panel title={t`Sections`} actions={<ActionButton label={t`Add a section`} onPress={edit()} />}>
      {sections.length === 0 ? (
        <p class="hint">{t`Use sections for tables that close in turn, lots sold from the stage, or the days of a sale.`}</p>
      ) : (
        <Table
          rows={sections}
          keyOf={({ id }) => id}
          empty=""
          onOpen={({ id }) => void edit(id)().catch((error: unknown) => app.say(messageOf(error), 'bad'))}
          columns={[
            [t`Section`, ({ title }) => <Name name={title} />, 'title'],
            [t`Closes`, describeClose],
            [t`Lots`, countLots, 'end', 'labelled'],
            [t`Actions`, actions, 'acts'],
          ]}
        />
      )}
    </Panel>
  )
}

type FormProps = CatalogueDialogProps & {
  /** Absent for a new section. */
  readonly id: string | undefined
  readonly unsaved: Bound<boolean>
}

function SectionForm({ catalogue, zone, id, unsaved, retake, onClose }: FormProps): JSX.Element {
  const edited = useSignal(id)
  const app = useApp()
  const { lots, sale } = catalogue
  const old = findSection(sale, edited.value)
  const own = old && narrowCatalogue(catalogue, old.id)
  const isBidOn = own !== undefined && old !== undefined && !hasAuctioneer(old) && hasBids(own)
  const edits = useEdits(formatSection(sale, old, zone), unsaved)
  const reason = useSignal('')
  async function save(): Promise<void> {
    const section = readSection(edits.values, sale, old, zone, app.session.serverNowMs())
    const isEarlier =
      isBidOn && (section.closesAt ?? sale.closesAt ?? 0) < (old.closesAt ?? sale.closesAt ?? 0)
    const picked = pickLots(
      edits.values.lots,
      lots.map(({ terms }) => terms.lot),
    )
    const why = readReason(reason.value, hasBids(catalogue))
    const { sections: all = [], version } = sale
    const sections = old ? all.map((one) => (one === old ? section : one)) : [...all, section]

    const moved = lots.filter(({ terms }) => picked.has(terms.lot) && terms.section !== section.id)
    const voids = moved.some(({ terms }) =>
      voidsHiddenBids(terms, { section: section.id }, { ...sale, sections }),
    )
    if (voids && !(await confirmVoiding(app))) return

    try {
      await apiOf(app.http).editSale({ id: sale.id, body: { sections, version, ...why } })
      // If a lot cannot move, the next attempt edits this section instead of adding it again.
      edited.value = section.id
      await moveLots(
        app,
        catalogue,
        [...picked].map((lot) => ({ lot, section: section.id })),
        why,
      )
    } catch (error) {
      await retake()
      if (isEarlier && isRefusal(error, 'terms_locked')) throw refuseEarlierClose('closesAt')
      throw isConflict(error) ? new InputError(describeConflict('')) : error
    }
    edits.clear()
    onClose()
  }
  return (
    <Form submit={t`Save`} onSubmit={save}>
      <SectionFields
        edits={edits}
        isBidOn={isBidOn}
        isOnSale={!sale.draft && Boolean(own?.lots.length)}
        hasSoftClose={sale.softClose !== undefined}
      />
      {lots.length > 0 && (
        <TextField
          label={t`Lots to move here`}
          name="lots"
          value={edits.bind('lots')}
          optional
          hint={t`For example: 1-20, 25`}
        />
      )}
      <p class="hint">{t`A spreadsheet can name each lot’s section in a column called “Section”.`}</p>
      {hasBids(catalogue) && <ReasonField reason={reason} isRequired />}
    </Form>
  )
}

async function moveLots(
  app: App,
  { sale }: Catalogue,
  moves: readonly { readonly lot: string; readonly section: string }[],
  why: { readonly reason?: string },
): Promise<void> {
  const outcomes = new Map<string, LotOutcome>()
  async function send(entries: typeof moves): Promise<void> {
    for (const lots of splitBatches(entries, lotsPerBatchMax)) {
      const result = await apiOf(app.http).batchLots({
        id: sale.id,
        body: { lots, skipRefused: true, ...why },
      })
      for (const outcome of result.lots) outcomes.set(outcome.lot, outcome)
    }
  }
  await send(moves)

  const booked = moves.filter(({ lot }) => outcomes.get(lot)?.code === 'would_void')
  if (booked.length > 0 && !(await confirmEmptiedBook(app)))
    throw new FieldError('lots', t`The section is saved, but the lots with written bids did not move.`)
  await send(booked.map((move) => ({ ...move, voidWrittenBids: true })))

  const refused = [...outcomes.values()].filter(({ outcome }) => outcome === 'refused').map(({ lot }) => lot)
  if (refused.length > 0)
    throw new FieldError(
      'lots',
      `${t`The section is saved, but these lots did not move: ${refused.join(', ')}.`} ${t`After a bid, a lot can move only to a section of the same kind that closes no earlier.`}`,
    )
}

interface SectionFieldsProps {
  readonly edits: Edits<SectionValues>
  readonly isBidOn: boolean
  readonly isOnSale: boolean
  readonly hasSoftClose: boolean
}

function SectionFields({ edits, isBidOn, isOnSale, hasSoftClose }: SectionFieldsProps): JSX.Element {
  const field = (name: 'title' | 'mode' | 'opensAt' | 'closesAt') => ({ name, value: edits.bind(name) })
  const isLive = hasAuctioneer(edits.values)
  return (
    <>
      <div class="field-pair">
        <TextField label={t`Title`} {...field('title')} maxLength={titleLengthMax} />
        <SelectField
          label={t`Kind of section`}
          {...field('mode')}
          whyDisabled={isOnSale && t`Locked, because this section has published lots.`}
          options={[
            ['silent', t`Silent auction`],
            ['live', t`Live auction`],
          ]}
        />
      </div>
      <div class="field-pair">
        <TextField
          label={isLive ? t`Sale starts` : t`Bidding opens`}
          {...field('opensAt')}
          type="datetime-local"
          whyDisabled={isBidOn && t`Locked, because there are bids.`}
          optional
        />
        {!isLive && <TextField label={t`Bidding closes`} {...field('closesAt')} type="datetime-local" />}
      </div>
      {isLive && <Checkbox label={t`Take bids from phones too`} checked={edits.bind('takesOnlineBids')} />}
      {!isLive && hasSoftClose && (
        <Checkbox
          label={t`A late bid extends all lots of this section`}
          checked={edits.bind('extendsTogether')}
          whyDisabled={isBidOn && t`Locked, because there are bids.`}
        />
      )}
    </>
  )
}
