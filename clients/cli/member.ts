/** `martillo member invite`, `list` and `remove`. */

import type { Command } from 'commander'
import { describeProblem } from '../../protocol/operating/member-problems.ts'
import type { MemberBody, MembersBody } from '../../protocol/operating/members.ts'
import { apiOf } from '../core/api/index.ts'
import { type Io, printJson, printLine } from './io.ts'
import { table } from './table.ts'
import { Target, type TargetOptions, withTargetOptions } from './target.ts'
import { momentText, plain } from './text.ts'
import { readDuration } from './values.ts'

const afterRemoval = `It is refused from now on, and the members change their key by themselves. Its disk still has the
data, the keys for tokens and webhooks, and the passwords for mail, texts, cards and the backup.
Erase it, or change them: see "Secrets that a removed member knows" in
docs/operating/member-repairs.md.`

function describeState({ downSince, health, problems, state }: MemberBody): string {
  if (downSince !== undefined) return `down since ${momentText(downSince)}`
  const labels = problems.map((problem) => plain(describeProblem(problem).label))
  if (health === 'fault') return labels.join(', ')
  return [state === 'starting' ? 'not serving' : state, ...labels].join(', ')
}

function describeRole({ isLeader, votes }: MemberBody, hasLeader: boolean): string {
  if (!hasLeader) return ''
  if (isLeader) return 'leader'
  return votes ? 'voter' : 'learner'
}

function describeSafety({ canLose, isReplaced, members }: MembersBody): string {
  if (isReplaced)
    return 'No bid is taken, because a restored copy has replaced this cluster. See "A replaced server" in docs/operating/backup.md.'
  if (!members.some(({ isLeader }) => isLeader))
    return 'No bid is taken, because a majority of the members is missing. Start them again.\nIf all members have new addresses, restart this one with --find-members HOST:PORT, the new address of another.\nIf they are lost for good, stop this one and run martillo member recover.'
  if (canLose > 0)
    return `Bidding goes on if any ${canLose === 1 ? 'one member fails' : `${canLose} members fail`}.`
  if (members.length < 3)
    return 'No member may fail yet: that takes three. Add one with martillo member invite.'
  return 'No further member may fail until all are healthy and vote.'
}

function printMembers(io: Io, body: MembersBody): void {
  if (!body.isMember) {
    printLine(
      io,
      'This server is not a member. To make it the first, start it with --member-address HOST:PORT.',
    )
    return
  }

  const hasLeader = body.members.some(({ isLeader }) => isLeader)
  const columns = ['name', 'state', 'role', 'address', 'release', 'url'].map((title) => ({ title }))
  const rows = body.members.map((member) => [
    member.name,
    describeState(member),
    describeRole(member, hasLeader),
    plain(member.address),
    plain(member.version ?? ''),
    plain(member.url ?? ''),
  ])
  printLine(io, table(columns, rows))
  printLine(io, `\n${describeSafety(body)}`)
  for (const { name, problems } of body.members)
    for (const problem of problems) printLine(io, plain(`${name}: ${describeProblem(problem).advice}`))
  if (body.keyAwaits?.length)
    printLine(io, `The members' new key has not reached ${body.keyAwaits.join(', ')} yet. Each must be up.`)
}

export function registerMemberVerbs(program: Command, io: Io): void {
  // The program that runs servers has registered the commands that work on a data folder.
  const member = program.commands.find((one) => one.name() === 'member') ?? program.command('member')
  member.description('add, list and remove the machines of a cluster')
  const connect = async (options: TargetOptions) => {
    const target = new Target(options, io)
    return { api: apiOf(target.http(await target.requireManagingToken())), isJson: target.isJson }
  }

  withTargetOptions(
    member.command('invite').description('print the command with which the next machine joins'),
  )
    .option('--expires <duration>', 'how long the invitation works, up to 7d (default: 1h)')
    .addHelpText('after', '\nExample:\n  $ martillo member invite')
    .action(async ({ expires, ...options }: TargetOptions & { readonly expires?: string }) => {
      const body = expires === undefined ? {} : { ttlSeconds: Math.ceil(readDuration(expires) / 1_000) }
      const { api, isJson } = await connect(options)
      const made = await api.inviteMember({ body })
      if (isJson) return printJson(io, made)
      const ownName = made.command.includes('OWN_NAME') ? ', and its own name in place of OWN_NAME' : ''
      printLine(io, `Run this on the next machine, with that machine's address in place of HOST${ownName}:\n`)
      printLine(io, `  ${plain(made.command)}\n`)
      if (made.settings?.length) {
        printLine(io, 'First give that machine these settings, with the same values as on the members:\n')
        printLine(io, made.settings.map((name) => `  ${plain(name)}\n`).join(''))
      }
      printLine(
        io,
        `It works once, until ${momentText(made.expiresAt)}. Keep it secret: it gives access to all data.`,
      )
    })

  withTargetOptions(member.command('list').description('list the members, and say how many of them can fail'))
    .addHelpText('after', '\nExample:\n  $ martillo member list')
    .action(async (options: TargetOptions) => {
      const { api, isJson } = await connect(options)
      const body = await api.listMembers()
      if (isJson) printJson(io, body)
      else printMembers(io, body)
    })

  withTargetOptions(member.command('remove <name>').description('remove a member for good'))
    .addHelpText(
      'after',
      '\nThis is final: the machine can return only as a new member, with an empty data folder.\n\nExample:\n  $ martillo member remove member-2',
    )
    .action(async (name: string, options: TargetOptions) => {
      const { api, isJson } = await connect(options)
      const body = await api.removeMember({ id: name })
      if (isJson) return printJson(io, body)
      printMembers(io, body)
      printLine(io, `\n${plain(name)} is removed.\n${afterRemoval}`)
    })
}
