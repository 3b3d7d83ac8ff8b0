/** The machines of a cluster of members, where an operator adds and removes them. */

import { useSignal } from '@preact/signals'
import type { JSX } from 'preact'
import { describeProblem } from '../../../../protocol/operating/member-problems.ts'
import type { InvitationBody, MemberBody, MembersBody } from '../../../../protocol/operating/members.ts'
import { apiOf } from '../../../core/api/index.ts'
import { ProblemError } from '../../../core/index.ts'
import { t } from '../../base/text.ts'
import { useApp } from '../../base/ui/app-context.ts'
import { CopyField } from '../../base/ui/copy-field.tsx'
import { Dialog } from '../../base/ui/dialog.tsx'
import { ActionButton, Form } from '../../base/ui/form.tsx'
import { useLive } from '../../base/ui/use-live.ts'
import { momentInWords } from '../../base/words.ts'
import { Panel } from '../../staff/parts.tsx'
import { Table } from '../../staff/table.tsx'
import { useLasting } from '../../staff/use-lasting.ts'

/** A single server is offered the way to three machines. A cluster of separate roles has no members, and gets nothing. */
export function MachinesPanel({ isOneProcess }: { readonly isOneProcess: boolean }): JSX.Element | null {
  const { data, isLive } = useLive((http) => apiOf(http).listMembers())
  const isOld = useLasting(!isLive)
  const isAdding = useSignal(false)
  const showDialog = (isShown: boolean): void => {
    isAdding.value = isShown
  }
  if (data === undefined || !(data.isMember || isOneProcess)) return null

  return (
    <Panel title={t`Machines`}>
      {isOld && <p class="office-warning">{t`This list is not current.`}</p>}
      <p>{describeMargin(data)}</p>
      {data.members.flatMap(({ name, problems = [] }) =>
        problems
          .filter(({ code }) => code !== 'down')
          .map((problem) => (
            <p key={`${name} ${problem.code}`} class="office-warning cluster-problem">
              <b>{name}:</b> {describeProblem(problem, t).advice}
            </p>
          )),
      )}
      {data.isMember && <MachineTable cluster={data} />}
      <div class="actions">
        <button type="button" class="button" onClick={() => showDialog(true)}>{t`Add a machine`}</button>
      </div>
      {isAdding.value && (
        <Dialog title={t`Add a machine`} onClose={() => showDialog(false)}>
          {data.isMember ? <Invitation /> : <FirstStep />}
        </Dialog>
      )}
    </Panel>
  )
}

function describeMargin({ canLose, isReplaced, members }: MembersBody): string {
  if (isReplaced) return t`No bid is taken here, because a restored copy has replaced this cluster.`
  if (canLose > 0) return t`Machines that can fail while bidding continues: ${canLose}.`
  if (members.length >= 3 && members.some(({ health, state }) => state !== 'up' || health === 'fault'))
    return t`No machine is spare now. Repair or replace the one that has a problem.`
  return t`With three machines, bidding continues when any one of them fails.`
}

function MachineTable({ cluster: { members, self } }: { readonly cluster: MembersBody }): JSX.Element {
  const app = useApp()

  async function remove(name: string): Promise<void> {
    const warnings = [
      t`Remove ${name}? This is final: it can return only as a new, empty machine. Its disk keeps a copy of all data and keys.`,
      members.length <= 3 && t`With fewer than three machines, one failure can stop the bidding.`,
      name === self && t`This page is served by that machine, so you may have to continue on another one.`,
    ]
    if (!(await app.ask(warnings.filter(Boolean).join(' '), t`Remove`))) return

    try {
      await apiOf(app.http).removeMember({ id: name })
      app.say(t`${name} was removed.`, 'good')
    } catch (error) {
      if (!(error instanceof ProblemError && error.problem.code === 'state_changed')) throw error
      app.say(
        t`${name} was not removed, because too few of the other machines are running. Start them first.`,
        'bad',
      )
    }
  }

  return (
    <Table
      rows={members}
      keyOf={({ name }) => name}
      empty={t`Nothing here yet.`}
      columns={[
        [
          t`Machine`,
          ({ name }) => (
            <span class="cluster-machine">
              <b>{name}</b>
              {name === self && <small>{t`You are using this one`}</small>}
            </span>
          ),
          'title',
        ],
        [t`Status`, (member) => <MachineStatus member={member} />, 'note'],
        [t`Address`, ({ address }) => address],
        [t`Release`, ({ version }) => version],
        members.length > 1 && [
          '',
          ({ name }) => <ActionButton label={t`Remove`} about={name} onPress={() => remove(name)} />,
          'acts',
        ],
      ]}
    />
  )
}

function MachineStatus({
  member: { downSince, health, problems = [], state, votes },
}: {
  readonly member: MemberBody
}): JSX.Element {
  const down =
    downSince === undefined ? t`Not responding` : t`Not responding since ${momentInWords(downSince)}`
  const isBroken = health === 'fault' && !['down', 'not_serving'].includes(problems[0]?.code ?? '')
  return (
    <span class="cluster-machine" data-state={isBroken ? 'down' : state}>
      <span>
        {isBroken
          ? t`Needs repair`
          : { up: t`Serving bidders`, starting: t`Not serving bidders`, down }[state]}
      </span>
      {!votes && state !== 'down' && <small>{t`Does not vote yet`}</small>}
    </span>
  )
}

/** An invitation is a secret, so opening the dialog does not create one. */
function Invitation(): JSX.Element {
  const { http } = useApp()
  const invitation = useSignal<InvitationBody | undefined>(undefined)
  const settings = invitation.value?.settings?.join(', ')
  async function invite(): Promise<undefined> {
    invitation.value = await apiOf(http).inviteMember({ body: {} })
  }

  return (
    <>
      <p>{t`Install the same release of Martillo on the new machine. An invitation lets one machine join, and gives it all data and keys.`}</p>
      {settings && (
        <p class="cluster-problem">{t`First give it these settings, with the same values as on the other machines: ${settings}`}</p>
      )}
      {invitation.value === undefined ? (
        <Form submit={t`Create invitation`} onSubmit={invite}>
          {null}
        </Form>
      ) : (
        <CopyField
          label={t`Command`}
          name="command"
          hint={t`Run this on the new machine, with its address in place of HOST. It works once, until ${momentInWords(invitation.value.expiresAt)}. Keep it private.`}
          text={invitation.value.command}
        />
      )}
    </>
  )
}

function FirstStep(): JSX.Element {
  return (
    <>
      <p>{t`First restart this server with the option below, then return here. Replace HOST with the address at which the other machines reach it.`}</p>
      <CopyField
        label={t`Option for martillo start`}
        name="option"
        hint={t`Your data stays as it is.`}
        text="--member-address HOST:7400"
      />
    </>
  )
}
