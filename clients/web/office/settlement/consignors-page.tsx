/** The people who consign lots, with their commission terms. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { matchPerson } from '../../../../protocol/auctions/search.ts'
import type { Commission, ConsignorBody } from '../../../../protocol/office/billing/consignors.ts'
import { apiOf } from '../../../core/api/index.ts'
import { maySell } from '../../base/identity.ts'
import { plainAmount } from '../../base/money-text.ts'
import { organisation } from '../../base/organisation.ts'
import { locale, t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Button } from '../../base/ui/button.tsx'
import { Dialog } from '../../base/ui/dialog.tsx'
import { type Bound, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { isEmpty, useCreateOnce, useEdits } from '../../staff/edits.ts'
import { loadHeldSales } from '../../staff/held-sales.ts'
import { ListBar } from '../../staff/list-bar.tsx'
import { Menu } from '../../staff/menu.tsx'
import { Contact, Link, ListPanel, listCurrencies, PageHead, SelectField } from '../../staff/parts.tsx'
import { useMay } from '../../staff/permissions.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { AmountField, RowButton } from '../../staff/settlement-parts.tsx'
import { Table } from '../../staff/table.tsx'
import { formatAmountField, readAmountField } from '../../staff/typed-values.ts'
import { formatBands, readBands, TierList } from '../catalogue/bands.tsx'
import { Section } from '../catalogue/form-parts.tsx'
import { blameField, DetailFields, readDetails, useDetails } from '../people/fields.tsx'
import { useFollowingLots } from './following-lots.tsx'

export const formatPercent = (basisPoints: number): string =>
  (basisPoints / 10_000).toLocaleString(locale, { style: 'percent', maximumFractionDigits: 2 })

/** The terms have no currency of their own, so the amounts are shown without a symbol. */
export function describeCommission({ bands, minimum }: Commission, currency: string): string {
  const [first, ...tiers] = bands
  return [
    formatPercent(first?.basisPoints ?? 0),
    ...tiers.map(
      ({ from, basisPoints }) => t`${formatPercent(basisPoints)} above ${plainAmount(from, currency)}`,
    ),
    ...(minimum ? [t`at least ${plainAmount(minimum, currency)} a lot`] : []),
  ].join('; ')
}

export function ConsignorsPage(): JSX.Element {
  const app = useApp()
  const chosenCurrency = useSignal('')
  const list = useLive(async (http) => {
    if (chosenCurrency.value === '')
      chosenCurrency.value = (await loadHeldSales(http))[0]?.currency ?? organisation.value?.currency ?? 'USD'
    return apiOf(http).listConsignors()
  })
  const mayEdit = useMay()('consignors.edit')
  const search = useSignal('')
  const edited = useSignal<Partial<ConsignorBody> | undefined>(undefined)
  const matches = matchPerson(search.value)
  function close(): void {
    edited.value = undefined
  }
  function offerEdit(consignor: ConsignorBody): JSX.Element {
    function edit(): void {
      edited.value = consignor
    }
    return (
      <Menu
        about={consignor.name}
        beside={<RowButton label={t`Edit`} about={consignor.name} onPress={edit} />}
      />
    )
  }

  return (
    <>
      <PageHead
        title={t`Consignors`}
        beside={
          maySell(app.identity) && (
            <Link to={{ page: 'office', section: 'marketplace' }} label={t`Marketplace`} />
          )
        }
      >
        {mayEdit && !list.data?.refusesNew && (
          <Button
            class="button button-primary"
            whyDisabled={chosenCurrency.value === '' && (list.error ?? t`Loading…`)}
            onPress={() => {
              edited.value = {}
            }}
          >{t`Add a consignor`}</Button>
        )}
      </PageHead>
      <ListPanel title={t`Consignors`}>
        <Loaded from={list}>
          {({ consignors }) => (
            <>
              {consignors.length > 0 && <ListBar label={t`Search consignors`} search={search} />}
              <Table
                rows={consignors.filter((one) => matches({ ...one, name: `${one.name} ${one.code ?? ''}` }))}
                keyOf={({ id }) => id}
                empty={consignors.length === 0 ? t`There are no consignors yet.` : t`No consignor matches.`}
                columns={[
                  [t`Name`, ({ id, name }) => <PersonLink id={id}>{name}</PersonLink>, 'title'],
                  [t`Code`, ({ code }) => code],
                  [
                    t`Contact`,
                    (one) => (one.email ?? one.phone ?? one.postalAddress) && <Contact {...one} />,
                    'wide',
                  ],
                  [
                    t`Commission`,
                    ({ commission }) => describeCommission(commission, chosenCurrency.value),
                    'labelled',
                  ],
                  mayEdit && [t`Actions`, offerEdit, 'acts'],
                ]}
              />
            </>
          )}
        </Loaded>
        <p class="hint">{t`A lot belongs to the consignor whose name or code is in its Consignor field.`}</p>
      </ListPanel>
      {edited.value && <ConsignorDialog consignor={edited.value} currency={chosenCurrency} onClose={close} />}
    </>
  )
}

interface ConsignorDialogProps {
  /** Without an id, the dialog adds a consignor. */
  readonly consignor: Partial<ConsignorBody>
  /** Decides how many decimal places the amounts have. */
  readonly currency: Bound<string>
  /** Gets the text for a lot's Consignor field. With it, the terms can be left for later, which needs no connection. */
  readonly onChosen?: (text: string) => void
  readonly onClose: () => void
}

function formatCommission(commission: Commission | undefined, currency: string) {
  const { rate, tiers } = formatBands(commission?.bands ?? [], currency)
  return {
    rate: commission === undefined ? '' : rate,
    tiers,
    minimum: formatAmountField(commission?.minimum, currency),
  }
}

function readCommission(
  { minimum, rate, tiers }: ReturnType<typeof formatCommission>,
  currency: string,
): Commission {
  if (rate.trim() === '') throw new FieldError('commission', t`Enter a percentage.`)
  const least = readAmountField('minimum', minimum, currency)
  return { bands: readBands('commission', rate, tiers, currency), ...(least && { minimum: least }) }
}

export function ConsignorDialog({
  consignor,
  currency,
  onChosen,
  onClose,
}: ConsignorDialogProps): JSX.Element {
  const app = useApp()
  const sendOnce = useCreateOnce()
  const { id } = consignor
  const details = useDetails(consignor)
  const code = useSignal(consignor.code ?? '')
  const followingLots = useFollowingLots(consignor.name ?? '', [code.value, details.name.value])
  const terms = useEdits(formatCommission(consignor.commission, currency.value))
  const rate = terms.bind('rate')
  const tiers = terms.bind('tiers')
  const minimum = terms.bind('minimum')

  /** The terms are sent whole, so the edits are laid over the latest ones. */
  async function readEditedTerms(): Promise<Commission> {
    const { consignors } = await apiOf(app.http).listConsignors()
    const { commission } = consignors.find((one) => one.id === id) ?? consignor
    return readCommission(
      { ...formatCommission(commission, currency.value), ...terms.changes },
      currency.value,
    )
  }

  async function send(): Promise<ConsignorBody> {
    const changes = {
      ...readDetails(details, id === undefined ? undefined : consignor),
      ...(code.value.trim() !== (consignor.code ?? '') && { code: code.value.trim() }),
    }
    if (id === undefined) {
      const added = { name: '', ...changes, commission: readCommission(terms.values, currency.value) }
      return sendOnce(added, (key) => apiOf(app.http).addConsignor({ body: added, idempotencyKey: key }))
    }
    const body = isEmpty(terms.changes) ? changes : { ...changes, commission: await readEditedTerms() }
    return followingLots.send((answer) =>
      apiOf(app.http).changeConsignor({ id, body: { ...body, ...answer } }),
    )
  }

  async function save(): Promise<void> {
    const saved = await send().catch(blameField)
    terms.clear()
    app.say(t`Saved ${saved.name}.`, 'good')
    onChosen?.(saved.code ?? saved.name)
    onClose()
  }
  const nameButton = onChosen && (
    <Button
      whyDisabled={details.name.value.trim() === '' && t`Enter a name.`}
      onPress={() => {
        onChosen(details.name.value.trim())
        onClose()
      }}
    >{t`Use only the name`}</Button>
  )
  return (
    <Dialog title={id === undefined ? t`Add a consignor` : t`Edit consignor`} onClose={onClose}>
      <div class="office-wide">
        <Form submit={t`Save`} onSubmit={save} buttons={nameButton}>
          {onChosen && (
            <p class="hint">{t`Without a connection, use only the name. You can enter the terms before you settle.`}</p>
          )}
          <div class="field-pair">
            <DetailFields details={details} />
            <TextField
              label={t`Code`}
              name="code"
              value={code}
              optional
              hint={t`A short form for your spreadsheets.`}
            />
          </div>
          {followingLots.field}
          <Section
            title={t`Terms`}
            hint={id === undefined ? undefined : t`New terms apply to lots that are sold from now on.`}
          >
            <div class="field-pair">
              <AmountField
                label={t`Commission (%)`}
                name="commission"
                value={rate}
                hint={t`Kept from the hammer price.`}
              />
              <AmountField label={t`Minimum for each sold lot`} name="minimum" value={minimum} optional />
            </div>
            <TierList name="commission" tiers={tiers} add={t`Add a commission tier`} />
            {(tiers.value.length > 0 || minimum.value !== '') && (
              <SelectField
                label={t`Currency`}
                name="currency"
                value={currency}
                hint={t`Choose the currency of this consignor’s sales. The amounts are not converted.`}
                options={listCurrencies(currency.value)}
              />
            )}
          </Section>
        </Form>
      </div>
    </Dialog>
  )
}
