/** The platform fee, what each independent seller is owed, and the site's webhooks. A seller sees their own statements. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type {
  PlatformFeeBody,
  SellerStatementsBody,
} from '../../../../protocol/office/billing/marketplace.ts'
import { apiOf } from '../../../core/api/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { CopyField } from '../../base/ui/copy-field.tsx'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { formatSigned } from '../../invoices/words.ts'
import { isEmpty, useEdits } from '../../staff/edits.ts'
import { Name, PageHead, Panel, SelectField, useIsOperator } from '../../staff/parts.tsx'
import { SalePermissions } from '../../staff/permissions.tsx'
import { Table } from '../../staff/table.tsx'
import { readPercent } from '../../staff/typed-values.ts'
import { StatementDialog } from '../settlement/statement-dialog.tsx'
import { StuckEvents } from './stuck-events.tsx'
import { Vouching } from './vouching.tsx'

export function MarketplacePage(): JSX.Element {
  const { identity } = useApp()
  const isOperator = useIsOperator()
  const fee = useLive((http) => apiOf(http).showPlatformFee())
  return (
    <>
      <PageHead title={t`Marketplace`} />
      {isOperator && <Vouching />}
      {isOperator && (
        <Panel title={t`Platform fee`}>
          <Loaded from={fee}>{(saved) => <FeeForm {...saved} />}</Loaded>
        </Panel>
      )}
      <Panel title={t`Owed to sellers`}>
        {isOperator ? <Sellers /> : <Statements sellerId={identity?.id ?? ''} />}
      </Panel>
      {isOperator && <SiteWebhooks />}
    </>
  )
}

/** Edits the first rate, and keeps any further bands and the minimum, which the API sets. */
function FeeForm({ fee }: PlatformFeeBody): JSX.Element {
  const { http } = useApp()
  const edits = useEdits({ percent: fee === null ? '' : String((fee.bands[0]?.basisPoints ?? 0) / 100) })
  const percent = edits.bind('percent')

  async function save(): Promise<string> {
    if (isEmpty(edits.changes)) return t`Saved.`
    const first =
      percent.value.trim() === '' ? null : { from: 0, basisPoints: readPercent('fee', percent.value) }

    // The request replaces the whole fee, so its other parts are read again.
    const { fee: latest } = await apiOf(http).showPlatformFee()
    await apiOf(http).setPlatformFee({
      body: { fee: first && { ...latest, bands: [first, ...(latest?.bands.slice(1) ?? [])] } },
    })
    edits.clear()
    return t`Saved.`
  }

  return (
    <Form submit={t`Save`} onSubmit={save}>
      <TextField
        label={t`Percent of the hammer price`}
        name="fee"
        value={percent}
        inputMode="decimal"
        hint={t`The rest is owed to the independent seller. Leave it empty if you do not collect money for sellers.`}
      />
      <p class="office-warning">{t`The fee applies to later listings. An earlier listing owes its seller nothing, unless that seller is listed below before it sells. Once an auction or a sale has sold something, its fee is final.`}</p>
    </Form>
  )
}

function Sellers(): JSX.Element {
  const list = useLive((http) => apiOf(http).listSellers())
  const chosen = useSignal('')
  return (
    <Loaded from={list}>
      {({ sellers }) =>
        sellers.length === 0 ? (
          <p class="hint">{t`Once there is a fee, sellers appear here with their next listing.`}</p>
        ) : (
          <>
            <SelectField
              label={t`Seller`}
              name="seller"
              value={chosen}
              options={[['', ''], ...sellers.map(({ id, name }) => [id, name] as const)]}
            />
            {chosen.value && <Statements key={chosen.value} sellerId={chosen.value} />}
          </>
        )
      }
    </Loaded>
  )
}

/** The step of `Table`. Unsettled statements always appear. */
const statementsStep = 50

function Statements({ sellerId }: { readonly sellerId: string }): JSX.Element {
  const isOperator = useIsOperator()
  const openId = useSignal('')
  const recent = useSignal(statementsStep)
  const list = useLive(
    async (http) => {
      const pages = await allPages<number, SellerStatementsBody>(({ after = 0 }) =>
        apiOf(http).listSellerStatements({
          subject: sellerId,
          query: after ? { after } : { recent: recent.value },
        }),
      )
      const statements = pages
        .flatMap((page) => page.statements)
        .reverse()
        .sort((x, y) => Number(x.balance === 0) - Number(y.balance === 0))
      return { statements, hasEarlier: pages[0]?.hasEarlier }
    },
    [sellerId, recent.value],
  )
  const open = list.data?.statements.find(({ saleId }) => saleId === openId.value)
  function showMore(): void {
    recent.value += statementsStep
  }
  const show = (id: string) => async (): Promise<void> => {
    openId.value = id
  }
  return (
    <SalePermissions.Provider value={isOperator ? undefined : []}>
      <Loaded from={list}>
        {({ hasEarlier, statements }) => (
          <Table
            rows={statements}
            loadMore={hasEarlier && showMore}
            keyOf={({ saleId }) => saleId}
            empty={t`Nothing has been sold under the platform fee. Listings from before the fee may be missing here.`}
            onOpen={({ saleId }) => void show(saleId)()}
            columns={[
              [t`Title`, ({ saleTitle }) => <Name name={saleTitle} />, 'title'],
              [
                t`Status`,
                ({ lots }) =>
                  lots.length > 0 &&
                  (lots.every(({ isPaid }) => isPaid) ? t`Buyer has paid` : t`Buyer has not paid`),
              ],
              [t`Hammer total`, ({ currency, sold }) => formatSigned(sold, currency), 'end', 'wide'],
              [
                t`Platform fee`,
                ({ commission, currency }) => formatSigned(commission, currency),
                'end',
                'wide',
              ],
              [t`Left to pay`, ({ balance, currency }) => formatSigned(balance, currency), 'figure'],
              [
                t`Actions`,
                ({ saleId, saleTitle }) => (
                  <ActionButton
                    class="button button-small"
                    label={t`Statement`}
                    about={saleTitle}
                    onPress={show(saleId)}
                  />
                ),
                'end',
                'wide',
              ],
            ]}
          />
        )}
      </Loaded>
      {open && <StatementDialog statement={open} canMail={false} onClose={show('')} />}
    </SalePermissions.Provider>
  )
}

function SiteWebhooks(): JSX.Element {
  const { http } = useApp()
  const list = useLive((http) => apiOf(http).listSiteWebhooks())
  const address = useSignal('')
  const secret = useSignal('')
  async function add(): Promise<void> {
    const added = await apiOf(http).addSiteWebhook({ body: { url: address.value.trim() } })
    address.value = ''
    secret.value = added.secret ?? ''
  }
  const remove = (id: string) => () => apiOf(http).removeSiteWebhook({ webhookId: id })
  return (
    <Panel title={t`Webhooks of your site`}>
      <Loaded from={list}>
        {({ webhooks }) => (
          <Table
            rows={webhooks}
            keyOf={({ id }) => id}
            empty={t`Purchases, invoices, payments, refunds and payouts are posted to the addresses you add here.`}
            columns={[
              [t`Address`, ({ url }) => <span class="office-contact">{url}</span>, 'title'],
              [
                t`Status`,
                ({ lastError }) =>
                  lastError ? t`Failing, and will be retried: ${lastError}` : t`No failures`,
                'note',
              ],
              [
                t`Actions`,
                ({ id, url }) => (
                  <ActionButton
                    class="button button-small"
                    label={t`Remove`}
                    about={url}
                    onPress={remove(id)}
                  />
                ),
                'acts',
              ],
            ]}
          />
        )}
      </Loaded>
      <StuckEvents webhooks={list.data?.webhooks ?? []} />
      {secret.value && (
        <CopyField
          label={t`Signing secret`}
          name="secret"
          text={secret.value}
          hint={t`Your site checks each delivery with it.`}
        />
      )}
      <Form submit={t`Add webhook`} onSubmit={add}>
        <TextField label={t`Address`} name="url" value={address} required />
      </Form>
    </Panel>
  )
}
