/**
 * Registers the subcommands of `martillo state`, with their options and output.
 *
 * members.ts and copies.ts do the work, and are loaded only when a subcommand runs. Each result is one line
 * of output; with `--json` it is one object with an `event` field.
 *
 * Source: docs/reference/protocol.md, "Command line".
 */

import type { Command } from 'commander'
import { CliFailure, exitCodes } from '../../clients/cli/index.ts'
import { systemClock } from '../../lib/runtime/clock.ts'
import { listClusterLines } from '../../protocol/operating/cluster-picture.ts'
import type { ClusterView } from '../../protocol/operating/cluster-view.ts'
import { knownVariables } from '../roles.ts'
import type { MemberVerb } from './members.ts'
import { describeOverdueLots } from './overdue-lots.ts'
import { choosePurpose, type PurposeOptions, withPurposeOptions } from './restore-purpose.ts'
import { asFailures, print, type Shell } from './shell.ts'

interface Json {
  readonly json?: true
}

interface MemberOptions extends Json {
  readonly state?: string
  readonly reason?: string
}

interface DropOptions extends Json {
  readonly data: string
  readonly index: string
  readonly term: string
  readonly group: string
  readonly acceptLoss?: true
}

interface BackupOptions extends Json {
  readonly health: string
}

interface RestoreOptions extends Json, PurposeOptions {
  readonly data: string
  readonly nodeId: string
  readonly cluster: string
  readonly members?: string
}

interface RecoverOptions extends Json {
  readonly data: string
  readonly cluster: string
  readonly acceptLoss?: true
}

export function registerStateVerbs(state: Command, shell: Shell): void {
  // Options belong to the command that they follow: `state members --json` is not `state --json`.
  state.enablePositionalOptions()
  registerMemberVerbs(state, shell)
  registerIdCommand(state, shell)
  registerCopyVerbs(state, shell)
  registerLastResorts(state, shell)
}

/** The settings of a subcommand that connects to running nodes. */
async function loadLinkConfig({ state }: MemberOptions, { io }: Shell) {
  const [{ memberSections }, { loadConfig }, known] = await Promise.all([
    import('./members.ts'),
    import('../../lib/runtime/config.ts'),
    knownVariables(),
  ])
  return loadConfig(memberSections, {
    env: io.env,
    known,
    overrides: state === undefined ? {} : { stateNodes: state },
  })
}

async function changeMembers(verb: MemberVerb, options: MemberOptions, shell: Shell): Promise<void> {
  const { io } = shell
  const config = await loadLinkConfig(options, shell)
  const { runMemberVerb } = await import('./members.ts')
  const say = (text: string): void => {
    if (options.json !== true) io.stderr.write(`martillo: ${text}\n`)
  }
  const { groups, view } = await runMemberVerb(verb, config, { reason: options.reason, say })
  for (const { groupId, members } of groups) {
    for (const { nodeId, role, isActive, matchIndex, address } of members) {
      const { host, port } = address
      const reach = isActive ? 'reachable' : 'silent'
      const { downSince, isStalled, lag, leads, unapplied } =
        view?.nodes.find(({ id }) => id === nodeId) ?? {}
      const isLeader = leads?.includes(groupId)
      const health = { isLeader, lag, unapplied, isStalled, downSince, spareNodes: view?.spare.nodes }
      print(shell, options, {
        text: `group ${groupId}  node ${nodeId}  ${role}  ${reach}  ${host}:${port}${isLeader ? '  leader' : ''}`,
        facts: { event: 'member', groupId, nodeId, role, isActive, matchIndex, host, port, ...health },
      })
    }
  }
  if (verb.verb !== 'members' || view === undefined) return

  // Standard output keeps to one line per member, which scripts may count.
  if (options.json !== true) io.stderr.write(`\n${listClusterLines(view).join('\n')}\n`)
  if (failsBids(view)) throw new CliFailure(exitCodes.refused, 'a bid would not commit')
}

/** State nodes without any server are not at fault: they are listed like that while a deployment is set up. */
function failsBids({ commits, servers, status }: ClusterView): boolean {
  return commits === false || (status === 'stopped' && servers.some(({ route }) => route === 'none'))
}

function registerMemberVerbs(state: Command, shell: Shell): void {
  const change = (verb: MemberVerb, options: MemberOptions): Promise<void> =>
    asFailures(() => changeMembers(verb, options, shell))
  const look = (usage: string, description: string): Command =>
    state
      .command(usage)
      .description(description)
      .option('--state <list>', 'addresses of state nodes: host:port,host:port')
      .option('--json', 'print machine-readable lines')
  const verb = (usage: string, description: string): Command =>
    look(usage, description).option('--reason <text>', 'reason to record in the audit log')
  look(
    'members',
    'list the state nodes and their leader, show what is down, and fail if a bid would not commit',
  ).action((options: MemberOptions) => change({ verb: 'members' }, options))
  verb('join <member>', 'add a node that runs with --join: 4=host:port').action(
    (member: string, options: MemberOptions) => change({ verb: 'join', member }, options),
  )
  verb('leave <node>', 'remove a node from the cluster; stop it afterwards').action(
    (nodeId: string, options: MemberOptions) => change({ verb: 'leave', nodeId }, options),
  )
  verb('replace <node> <member>', 'add 4=host:port, then remove the given node').action(
    (nodeId: string, member: string, options: MemberOptions) =>
      change({ verb: 'replace', nodeId, member }, options),
  )
  verb('rebuild <node>', 'reset a stopped node that lost its data, so that it recovers from the other nodes')
    .requiredOption('--data <folder>', "the node's data folder; its contents are moved aside")
    .option('--at <address>', 'host:port of the node, if it is no longer a member')
    .action((nodeId: string, options: MemberOptions & { readonly data: string; readonly at?: string }) =>
      change({ verb: 'rebuild', nodeId, dataDir: options.data, at: options.at }, options),
    )
}

function registerIdCommand(state: Command, shell: Shell): void {
  state
    .command('id')
    .description('print the value for --cluster that fits a data folder, such as that of martillo start')
    .requiredOption('--data <folder>', 'the folder; its process must not be running')
    .option('--json', 'print machine-readable lines')
    .addHelpText('after', '\nExample:\n  $ martillo state id --data data')
    .action((options: Json & { readonly data: string }) =>
      asFailures(async () => {
        const { readFolderIdentity } = await import('../../state-cluster/index.ts')
        const identity = await readFolderIdentity(options.data, systemClock.nowMs())
        print(shell, options, { text: identity.cluster, facts: { event: 'folder_identity', ...identity } })
      }),
    )
}

function registerCopyVerbs(state: Command, shell: Shell): void {
  state
    .command('backup <folder>')
    .description(
      'copy all state and history of a running node into a file in the folder, encrypted if MARTILLO_BACKUP_RECIPIENT is set',
    )
    .requiredOption(
      '--health <urls>',
      'health addresses of nodes, separated by commas; the first node that has caught up is copied',
    )
    .option('--json', 'print machine-readable lines')
    .action((folder: string, options: BackupOptions) =>
      asFailures(async () => {
        const [{ backUp }, { healthTokenOf }] = await Promise.all([
          import('./copies.ts'),
          import('./secrets.ts'),
        ])
        const token = await healthTokenOf(shell)
        const recipient = shell.io.env['MARTILLO_BACKUP_RECIPIENT'] || undefined
        const made = await backUp({ folder, healthUrls: options.health, token, recipient })
        const text = `${made.path}  ${made.bytes} bytes`
        print(shell, options, { text, facts: { event: 'backed_up', ...made } })
      }),
    )
  withPurposeOptions(state.command('restore <file>'))
    .description('create a data folder from a backup, and verify its hash')
    .requiredOption('--data <folder>', 'the data folder to create')
    .requiredOption('--cluster <name>', 'name of the restored cluster; must differ from the original name')
    .option('--node-id <number>', 'id of the node that will use the folder', '1')
    .option('--members <list>', 'all members, each restored from the same file; omit for martillo start')
    .option('--json', 'print machine-readable lines')
    .action((file: string, options: RestoreOptions) =>
      asFailures(async () => {
        const { restore } = await import('./copies.ts')
        const { data: dataDir, nodeId, cluster, members } = options
        const purpose = await choosePurpose(options, shell.io)
        const { groups, overdueLots, takenAtMs } = await restore({
          file,
          dataDir,
          nodeId,
          cluster,
          members,
          purpose,
        })
        for (const group of groups) {
          const text = `group ${group.groupId}: entry ${group.index}, state ${group.stateHash}`
          print(shell, options, { text, facts: { event: 'restored', takenAtMs, ...group, overdueLots } })
        }
        if (options.json !== true)
          print(shell, options, { text: describeOverdueLots(overdueLots).join('\n'), facts: {} })
      }),
    )
}

function registerLastResorts(state: Command, shell: Shell): void {
  state
    .command('recover')
    .description('continue from one surviving data folder when the majority is lost permanently')
    .requiredOption('--data <folder>', 'the surviving data folder; its node must be stopped')
    .requiredOption('--cluster <name>', 'new name for the cluster; restart all servers afterwards')
    .option(
      '--accept-loss',
      'confirm that data held only by the other nodes is lost, even if it was acknowledged',
    )
    .option('--json', 'print machine-readable lines')
    .action((options: RecoverOptions) =>
      asFailures(async () => {
        const { recover } = await import('./copies.ts')
        const { data: dataDir, cluster, acceptLoss } = options
        const { nodeId, groups, overdueLots } = await recover({
          dataDir,
          cluster,
          isLossAccepted: acceptLoss === true,
        })
        for (const { groupId, lastIndex, lastTerm } of groups) {
          const text = `group ${groupId}: node ${nodeId} continues after entry ${lastIndex} of term ${lastTerm}; later entries are lost`
          print(shell, options, {
            text,
            facts: { event: 'recovered', nodeId, groupId, lastIndex, lastTerm, overdueLots },
          })
        }
        if (options.json !== true)
          print(shell, options, { text: describeOverdueLots(overdueLots).join('\n'), facts: {} })
      }),
    )
  state
    .command('set-aside')
    .description(
      'set aside the commands that the nodes fail on, where they cannot agree on that by themselves',
    )
    .option('--state <list>', 'addresses of running state nodes: host:port,host:port')
    .option('--data <folder>', "a stopped node's data folder, instead of --state; run this on each node")
    .option('--accept-loss', 'refuse the commands for good; without this option they are only listed')
    .option('--json', 'print machine-readable lines')
    .action((options: MemberOptions & Partial<Pick<DropOptions, 'data' | 'acceptLoss'>>) =>
      asFailures(async () => {
        const { setAside, setAsideOnline } = await import('./set-aside.ts')
        const isAccepted = options.acceptLoss === true
        const outcome =
          options.data === undefined
            ? await setAsideOnline(await loadLinkConfig(options, shell), isAccepted)
            : await setAside(options.data, isAccepted)
        print(shell, options, outcome)
      }),
    )
  state
    .command('drop-entry')
    .description(
      'replace a whole log entry with an empty one, where set-aside cannot help; run on each stopped node',
    )
    .requiredOption('--data <folder>', "the node's data folder; the node must be stopped")
    .requiredOption('--index <number>', "index of the entry, from the node's error message")
    .requiredOption('--term <number>', "term of the entry, from the node's error message")
    .option('--group <number>', 'Raft group of the entry', '0')
    .option('--accept-loss', 'confirm that the command in the entry is discarded')
    .option('--json', 'print machine-readable lines')
    .action((options: DropOptions) =>
      asFailures(async () => {
        const { drop } = await import('./copies.ts')
        const { nodeId, index, term, bytes } = await drop(options)
        const text = `node ${nodeId}: entry ${index} of term ${term} is empty now; do the same on every other node, then start them`
        print(shell, options, { text, facts: { event: 'dropped', nodeId, index, term, bytes } })
      }),
    )
}
