/** The operator's panels for who may take part: sign-in links, revocations and blocked bidders. */

import { type Signal, useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import type { SubjectId } from '../../../../protocol/ids.ts'
import type { BlocksBody } from '../../../../protocol/sales/sale-answers.ts'
import { decodeUserId, isUserId } from '../../../../protocol/user-ids.ts'
import { readDescription } from '../../../../protocol/values/person-description.ts'
import { apiOf } from '../../../core/api/index.ts'
import { allPages } from '../../base/all-pages.ts'
import { houseUrlOf } from '../../base/route.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { CopyField } from '../../base/ui/copy-field.tsx'
import { ActionButton, FieldError, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { SelectField } from '../../base/ui/select-field.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { momentInWords } from '../../base/words.ts'
import { ActPreview } from '../../staff/act-preview.tsx'
import { Panel } from '../../staff/parts.tsx'
import {
  type FindCandidates,
  findBuyers,
  findStaff,
  nameMatch,
  PersonField,
  warnOfNoMatch,
} from '../../staff/person-field.tsx'
import { PersonLink } from '../../staff/person-link.tsx'
import { Table } from '../../staff/table.tsx'
import { askToCheckWebhooks } from './webhooks-to-check.ts'

const roles = [
  ['seller', t`Seller or clerk`],
  ['bidder', t`Bidder`],
  ['operator', t`Operator`],
] as const

const findAnybody: FindCandidates = async (http, typed) =>
  (await Promise.all([findStaff(http, typed), findBuyers(http, typed)])).flat()

export function AccountField({ account }: { readonly account: Signal<string> }): JSX.Element {
  return <TextField label={t`Account name`} name="account" value={account} inputMode="email" required />
}

export const readAccount = (account: Signal<string>): SubjectId => account.value.trim() as SubjectId

export function LinkPanel(): JSX.Element {
  const { http } = useApp()
  const account = useSignal('')
  const role = useSignal<(typeof roles)[number][0]>('seller')
  const days = useSignal('30')
  const link = useSignal('')
  async function create(): Promise<string> {
    link.value = ''
    const count = Number(days.value)
    if (!Number.isInteger(count) || count < 1)
      throw new FieldError('days', t`Enter a whole number, 1 or more.`)
    if (count > 366) throw new FieldError('days', t`The maximum is ${366} days.`)
    const request = { subject: readAccount(account), roles: [role.value], ttlSeconds: count * 86_400 }
    const { expiresAt, token } = await http.issueToken(request)
    link.value = `${houseUrlOf(location.href)}/#/sign-in/${token}`
    return t`Valid until ${momentInWords(expiresAt)}.`
  }
  return (
    <Panel title={t`Sign-in links`}>
      <Form submit={t`Create link`} onSubmit={create}>
        <div class="field-pair">
          <AccountField account={account} />
          <SelectField label={t`Role`} name="role" value={role} options={roles} />
          <TextField label={t`Valid for (days)`} name="days" value={days} inputMode="numeric" />
        </div>
      </Form>
      {link.value !== '' && (
        <CopyField
          label={t`Link`}
          name="link"
          hint={t`Anyone who has this link can act as this account. Send it privately.`}
          text={link.value}
        />
      )}
    </Panel>
  )
}

/** A revocation always names one account. */
export function RevokePanel(): JSX.Element {
  const app = useApp()
  const account = useSignal('')
  async function revoke(): Promise<string | undefined> {
    const subject = readAccount(account)
    const trial = await apiOf(app.http).revokeTokens({ body: { subject, dryRun: true } })
    const question = trial.matched
      ? t`Revoke all links and tokens of ${nameMatch(trial.matched)}?`
      : warnOfNoMatch(subject)
    if (!(await app.ask(question, t`Revoke`))) return undefined

    // The typed text is sent too, because the server then also ends a token whose subject is that text.
    const id = decodeUserId(trial.subject ?? subject)
    const body = { subject: id, ...(readDescription(subject) && { matchedBy: subject }) }
    const { matched, siteWebhooks } = await apiOf(app.http).revokeTokens({ body })
    const done = matched
      ? t`${nameMatch(matched)} is signed out everywhere.`
      : t`Nobody on record matches ${subject}. Any token with exactly this id is revoked.`
    return siteWebhooks === undefined ? done : `${done} ${askToCheckWebhooks(siteWebhooks)}`
  }
  return (
    <Panel title={t`Revoke access`}>
      <Form submit={t`Revoke`} onSubmit={revoke}>
        <PersonField value={account} find={findAnybody} />
      </Form>
    </Panel>
  )
}

export function BlocksPanel(): JSX.Element {
  const { ask, http } = useApp()
  const account = useSignal('')
  const reason = useSignal('')
  const list = useLive((http) =>
    allPages<SubjectId, BlocksBody>((query) => apiOf(http).listBlocked({ query })),
  )
  const preview = useSnapshot(async () => {
    const bidderId = readAccount(account)
    return isUserId(bidderId)
      ? (await apiOf(http).blockBidder({ body: { bidderId, dryRun: true } })).preview
      : undefined
  }, [account.value]).data
  async function block(): Promise<string | undefined> {
    const bidderId = readAccount(account)
    const trial = await apiOf(http).blockBidder({ body: { bidderId, dryRun: true } })
    if (!trial.matched && !(await ask(warnOfNoMatch(bidderId), t`Block anyway`))) return undefined

    const { matched } = await apiOf(http).blockBidder({
      body: {
        bidderId: decodeUserId(trial.bidderId),
        reason: reason.value,
      },
    })
    account.value = ''
    reason.value = ''
    return matched
      ? t`${nameMatch(matched)} is blocked from all sales.`
      : t`Nobody on record matches ${bidderId}. The id is on the list.`
  }
  return (
    <Panel title={t`Blocked bidders`}>
      <Loaded from={list}>
        {(pages) => (
          <Table
            rows={pages.flatMap(({ blocked }) => blocked)}
            keyOf={({ bidderId }) => bidderId}
            empty={t`Nobody is blocked.`}
            columns={[
              [
                t`Bidder`,
                ({ bidderId, name }) => <PersonLink id={bidderId}>{name ?? bidderId}</PersonLink>,
                'title',
              ],
              [t`Status`, ({ hasNoRecord }) => hasNoRecord && t`No record has this id`, 'note'],
              [t`Reason`, (row) => <span class="office-reason">{row.reason}</span>, 'note'],
              [
                t`Actions`,
                ({ bidderId, name }) => (
                  <ActionButton
                    class="button button-small"
                    label={t`Unblock`}
                    about={name ?? bidderId}
                    onPress={() => apiOf(http).blockBidder({ body: { bidderId, blocked: false } })}
                  />
                ),
                'acts',
              ],
            ]}
          />
        )}
      </Loaded>
      <Form submit={t`Block`} onSubmit={block}>
        <div class="field-pair">
          <PersonField value={account} find={findBuyers} />
          {preview && <ActPreview preview={preview} />}
          <TextField label={t`Reason`} name="reason" value={reason} required />
        </div>
      </Form>
    </Panel>
  )
}
