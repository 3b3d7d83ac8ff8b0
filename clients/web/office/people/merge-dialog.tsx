/** Finds duplicate records, and merges two of them after a preview. */
import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { searchLengthMax } from '../../../../protocol/limits.ts'
import type { PersonBody } from '../../../../protocol/office/guests.ts'
import type { PeopleMergedBody } from '../../../../protocol/office/identity.ts'
import { apiOf } from '../../../core/api/index.ts'
import { InputError } from '../../base/errors.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form, TextField } from '../../base/ui/form.tsx'
import { Loaded } from '../../base/ui/load.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { useSnapshot } from '../../base/ui/use-snapshot.ts'
import { Table } from '../../staff/table.tsx'
import type { SaleChoice } from './fields.tsx'
import { usePeople } from './people-list.tsx'

const candidatesShown = 8

interface MergeProps extends SaleChoice {
  readonly onDone: (message: string) => void
  readonly onClose: () => void
}

type Pair = readonly [kept: PersonBody, duplicate: PersonBody]

const describe = ({ email, emailStatus, name, paddle, phone }: PersonBody): JSX.Element => (
  <span class="office-lines">
    {[
      name,
      paddle && t`Paddle ${paddle}`,
      email,
      phone,
      emailStatus === 'unverified' && t`E-mail not confirmed`,
    ]
      .filter(Boolean)
      .join('\n')}
  </span>
)

/** With `person`, it searches for their second record. Otherwise it lists the likely duplicates. */
export function MergeDialog({
  onClose,
  onDone,
  person,
  sale,
}: MergeProps & { readonly person?: PersonBody }): JSX.Element {
  const { say } = useApp()
  const pair = useSignal<Pair | undefined>(undefined)
  const choose = async (next?: Pair): Promise<void> => {
    pair.value = next
  }
  function finish(message: string): void {
    pair.value = undefined
    if (person === undefined) say(message, 'good')
    else onDone(message)
  }
  const finder = person ? (
    <Search sale={sale} person={person} choose={choose} />
  ) : (
    <Likely sale={sale} choose={choose} />
  )
  return (
    <Dialog title={person || pair.value ? t`Merge two records` : t`Likely duplicates`} onClose={onClose}>
      {pair.value ? (
        <Preview key={pair.value[0].id} pair={pair.value} choose={choose} onDone={finish} />
      ) : (
        finder
      )}
    </Dialog>
  )
}

interface FinderProps extends Pick<SaleChoice, 'sale'> {
  readonly choose: (pair?: Pair) => Promise<void>
}

const compareButton = (choose: FinderProps['choose'], pair: Pair): JSX.Element => (
  <ActionButton
    class="button button-small"
    label={t`Compare`}
    about={pair[1].name}
    onPress={() => choose(pair)}
  />
)

function Likely({ choose, sale }: FinderProps): JSX.Element {
  const list = useLive((http) => apiOf(http).listDuplicates({ query: { saleId: sale?.id } }))
  return (
    <Loaded from={list}>
      {({ isComplete, pairs }) => (
        <>
          <Table
            rows={pairs}
            keyOf={({ duplicate, person }) => `${person.id} ${duplicate.id}`}
            empty={t`No two records look like the same person.`}
            columns={[
              [t`Record to keep`, ({ person }) => describe(person)],
              [t`Second record`, ({ duplicate }) => describe(duplicate)],
              [t`Actions`, ({ duplicate, person }) => compareButton(choose, [person, duplicate]), 'end'],
            ]}
          />
          {!isComplete && <p class="hint">{t`There are more. Merge these first, or choose a sale.`}</p>}
        </>
      )}
    </Loaded>
  )
}

function Search({ choose, person, sale }: FinderProps & { readonly person: PersonBody }): JSX.Element {
  const search = useSignal('')
  const list = usePeople(search.value, sale)
  return (
    <>
      <TextField
        label={t`Find the second record of ${person.name}`}
        name="duplicate"
        type="search"
        value={search}
        maxLength={searchLengthMax}
      />
      <Loaded from={list}>
        {({ people }) => (
          <Table
            rows={people.filter(({ id }) => id !== person.id).slice(0, candidatesShown)}
            keyOf={({ id }) => id}
            empty={t`Nobody matches this search.`}
            columns={[
              [t`Second record`, describe],
              [t`Actions`, (other) => compareButton(choose, [person, other]), 'end'],
            ]}
          />
        )}
      </Loaded>
    </>
  )
}

function listEffects({ addresses, blocked, consignors, dropped, name, sales }: PeopleMergedBody): string[] {
  return [
    t`The name will be ${name}. Both phones stay signed in.`,
    addresses.length > 0 && t`Sign-in by e-mail: ${addresses.join(', ')}`,
    dropped.length > 0 && t`Not kept: ${dropped.join(', ')}`,
    blocked && t`One record is blocked, so the person will be blocked.`,
    consignors > 0 && t`Consignments keep their terms and statements.`,
    ...sales.flatMap(
      ({ contestedLots, formerPaddle, invoices, openLots, paddle, pledges, purchases, title }) => [
        formerPaddle === undefined
          ? t`${title}: keeps paddle ${paddle}.`
          : t`${title}: paddle ${formerPaddle} becomes paddle ${paddle}.`,
        openLots + purchases + pledges + invoices > 0 &&
          t`Lots with bids: ${openLots}. Purchases: ${purchases}. Pledges: ${pledges}. Invoices: ${invoices}.`,
        contestedLots.length > 0 &&
          t`The two have bid against each other on these lots, whose prices may fall: ${contestedLots.join(', ')}`,
      ],
    ),
  ].filter((line) => line !== false)
}

type PreviewProps = Pick<FinderProps, 'choose'> & Pick<MergeProps, 'onDone'> & { readonly pair: Pair }

function Preview({ choose, onDone, pair }: PreviewProps): JSX.Element {
  const { http } = useApp()
  const [kept, duplicate] = pair
  const send = (options: object): Promise<PeopleMergedBody> =>
    apiOf(http).mergePeople({
      id: kept.id,
      body: {
        duplicateId: duplicate.id,
        ...options,
      },
    })
  const preview = useSnapshot(() => send({ dryRun: true }))
  async function merge(version: string): Promise<void> {
    const { name, sales } = await send({ version }).catch(async (error: unknown) => {
      await preview.retake()
      throw error
    })
    const left = sales.flatMap(({ problem, title }) => (problem ? `${title} (${problem})` : []))
    if (left.length > 0) throw new InputError(t`The records are merged, except in: ${left.join(', ')}`)
    onDone(t`${name} now has one account.`)
  }
  return (
    <>
      <Table
        rows={[pair]}
        keyOf={() => kept.id}
        empty=""
        columns={[
          [t`Record to keep`, () => describe(kept)],
          [t`Second record`, () => describe(duplicate)],
        ]}
      />
      <div class="actions">
        <ActionButton
          class="button button-small"
          label={t`Keep the second instead`}
          onPress={() => choose([duplicate, kept])}
        />
        <ActionButton class="button button-small" label={t`Go back`} onPress={() => choose()} />
      </div>
      <Loaded from={preview}>
        {(found) => (
          <Form submit={t`Merge for good`} onSubmit={() => merge(found.version)}>
            <ul>
              {listEffects(found).map((line) => (
                <li key={line}>{line}</li>
              ))}
            </ul>
            <p>
              <strong>{t`A merge cannot be undone, and whoever holds either phone gets the whole account. Two people who share a bill need a link instead.`}</strong>
            </p>
          </Form>
        )}
      </Loaded>
    </>
  )
}
