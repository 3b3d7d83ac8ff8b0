/**
 * Registers the `martillo` commands that run and administer a deployment.
 *
 * A role's code is loaded only when its command runs.
 *
 * Source: docs/reference/protocol.md, "Command line".
 */

import { type Command, Option } from 'commander'
import { withKeyOption } from '../clients/cli/index.ts'
import { registerBackupCommands, withBackupReadOptions } from './admin/backup-verbs.ts'
import { addConfigOption } from './admin/config-option.ts'
import type { DoctorOptions } from './admin/doctor.ts'
import { registerNotificationVerbs } from './admin/notification-verbs.ts'
import { describeOverdueLots } from './admin/overdue-lots.ts'
import type { ReadOptions } from './admin/restore-command.ts'
import type { ServiceOptions } from './admin/service.ts'
import { asFailures, print, type Shell } from './admin/shell.ts'
import { registerStateVerbs } from './admin/state-verbs.ts'
import type { VerifyOptions } from './admin/verify.ts'
import type { ClusterOptions } from './cluster/command.ts'
import { type RoleName, roles, singleRoles } from './roles.ts'

interface JsonOption {
  readonly json?: true
}

export function registerRoleVerbs(program: Command, shell: Shell): void {
  program.commandsGroup('Running Martillo:')
  registerRole(program, 'start', shell)
  registerCluster(program, shell)
  registerMemberRecovery(program, shell)
  registerService(program, shell)
  registerInit(program, shell)
  registerCheckConfig(program, shell)
  registerDoctor(program, shell)
  registerBackupCommands(program, shell)
  registerVerify(program, shell)
  program.enablePositionalOptions()
  program.commandsGroup('Running as separate processes:')
  for (const name of singleRoles) {
    const verb = registerRole(program, name, shell)
    if (name === 'state') registerStateVerbs(verb, shell)
    if (name === 'monitor') registerMonitorStatus(verb, shell)
  }
  registerSecretVerbs(program, shell)
  registerNotificationVerbs(program, shell)
  program
    .command('create-queues')
    .description('create the queue SQS_QUEUE_URL and its dead-letter queue if they do not exist')
    .option('--json', 'print machine-readable lines')
    .action((options: JsonOption) =>
      asFailures(async () => {
        const { makeQueues } = await import('./admin/queues.ts')
        await makeQueues(options, shell)
      }),
    )
  const configurable = program.commands.filter((verb) => !['init', 'service'].includes(verb.name()))
  addConfigOption(program, configurable, shell)
}

function registerCluster(program: Command, shell: Shell): void {
  program
    .command('cluster')
    .description('run a whole cluster on this machine, behind one address, and restart what dies')
    .option('--members', 'run three equal members instead of separate roles')
    .option('--demo', "add simulated bidders, and show a buyer's notifications")
    .option(
      '--chaos',
      'as --demo, and kill, freeze and cut off leaders, servers and monitors just before a close',
    )
    .option('--seconds <number>', 'stop after this long, with a verdict')
    .option('--port <port>', 'port of the one address, 0 for a free one (default: 8080)')
    .option('--data <folder>', 'folder for the data and logs of all processes', 'data/cluster')
    .option('--shift <number>', 'added to every port (default: the processes take free ports from 7101 on)')
    .addOption(new Option('--source', 'in a checkout, run the processes from the sources').hideHelp())
    .option('--json', 'print machine-readable lines; the first is {"event":"listening","url":…}')
    .addHelpText(
      'after',
      `
It starts three state nodes, two servers, two monitors and a notifier, all on 127.0.0.1.
The queue is SQS_QUEUE_URL, or else an emulator that loses its messages when the command ends.
With --members, it starts three members and no emulator, and --chaos kills and freezes whole members.
Exit codes: 0 passed, 1 a bid was lost or the cluster did not recover, 2 wrong usage.
Example:
  $ martillo cluster --members --demo --chaos --seconds 60`,
    )
    .action((options: ClusterOptions) =>
      asFailures(async () => {
        shell.becomeServer('cluster')
        const { runCluster } = await import('./cluster/command.ts')
        await runCluster(options, shell)
      }),
    )
}

/** The other subcommands of `member` need only a server's address, so they are client commands. */
function registerMemberRecovery(program: Command, shell: Shell): void {
  program
    .command('member')
    .command('recover')
    .description('go on with the last surviving member, after the majority is lost for good')
    .option('--data <folder>', "the stopped survivor's data folder (default: ./data)")
    .option('--accept-loss', 'confirm that data held only by the other members is lost')
    .option('--json', 'print machine-readable lines')
    .addHelpText('after', '\nThis is final.\n\nExample:\n  $ martillo member recover --accept-loss')
    .action((options: JsonOption & { readonly data?: string; readonly acceptLoss?: true }) =>
      asFailures(async () => {
        const { recoverMember } = await import('../deployment/members/recover.ts')
        const dataDir = options.data ?? (shell.io.env['MARTILLO_DATA_DIR'] || './data')
        const { lost, overdueLots } = await recoverMember(dataDir, options.acceptLoss === true)
        const text =
          `${dataDir} goes on alone. Start it as before, and invite new members.\n` +
          `Never start ${lost.join(' and ') || 'a copy of it'} again.\n` +
          describeOverdueLots(overdueLots).join('\n')
        print(shell, options, { text, facts: { event: 'recovered', dataDir, lost, overdueLots } })
      }),
    )
}

function registerService(program: Command, shell: Shell): void {
  program
    .command('service')
    .description('run Martillo as a systemd service')
    .command('install')
    .description('install or upgrade the service, start it, and print a sign-in link')
    .option(
      '--domain <name>',
      "serve https://NAME with a certificate from Let's Encrypt, whose terms you accept",
    )
    .option('--member-address <host:port>', 'run as a member of a cluster, as with martillo start')
    .option('--member-domain <name>', 'with --domain: a name that points to this member alone')
    .option('--join <invitation>', 'join a cluster with an invitation from martillo member invite')
    .option('--find-members <list>', 'new addresses of other members, if all members have moved')
    .option('--root <folder>', 'only write the files, under this folder instead of /')
    .option('--json', 'print machine-readable lines')
    .addHelpText('after', '\nExample:\n  $ martillo service install --domain bids.example.org')
    .action((options: ServiceOptions) =>
      asFailures(async () => {
        const { installService } = await import('./admin/service.ts')
        await installService(options, shell)
      }),
    )
}

function registerInit(program: Command, shell: Shell): void {
  program
    .command('init')
    .description('write a configuration file with every setting, its meaning and its default')
    .argument('[file]', 'file to write', 'martillo.env')
    .addOption(
      new Option(
        '--role <role>',
        'write the settings of one role (default: those of martillo start)',
      ).choices(singleRoles),
    )
    .option('--json', 'print machine-readable lines')
    .addHelpText('after', '\nExample:\n  $ martillo init')
    .action((file: string, { role = 'start', ...options }: JsonOption & { readonly role?: RoleName }) =>
      asFailures(async () => {
        const { writeConfig } = await import('./admin/init.ts')
        await writeConfig(role, file, options, shell)
      }),
    )
}

function registerRole(program: Command, name: RoleName, shell: Shell): Command {
  const { description, options } = roles[name]
  const check = name === 'start' ? 'martillo check-config' : `martillo check-config --role ${name}`
  const verb = program
    .command(name)
    .description(description)
    .addHelpText('after', `\nAll other settings are variables: ${check} lists them.`)
  /** The setting of each option, by commander's name for the option. */
  const settings = new Map<string, string>()
  for (const { flags, doc, setting } of options) {
    const option = new Option(flags, doc)
    verb.addOption(option)
    if (setting !== undefined) settings.set(option.attributeName(), setting)
  }
  return verb.action(
    (given: JsonOption & { readonly demo?: true; readonly lan?: true } & Readonly<Record<string, unknown>>) =>
      asFailures(async () => {
        const overrides = Object.fromEntries(
          Object.entries(given).flatMap(([option, value]) => {
            const setting = settings.get(option)
            return setting === undefined ? [] : [[setting, value]]
          }),
        )
        shell.becomeServer(name)
        const { runRole } = await import('./admin/run-role.ts')
        const { demo = false, json = false, lan = false } = given
        await runRole(
          name,
          overrides,
          { isJson: json, hasDemo: demo, isOnLan: lan, opensOffice: given['open'] === true },
          shell,
        )
      }),
  )
}

function registerCheckConfig(program: Command, shell: Shell): void {
  program
    .command('check-config')
    .description('check the MARTILLO_… variables, and print every setting with its meaning and value')
    .addOption(
      new Option(
        '--role <role>',
        'check the settings of one role (default: those of martillo start)',
      ).choices(singleRoles),
    )
    .option('--json', 'print machine-readable lines')
    .action(({ role = 'start', ...options }: JsonOption & { readonly role?: RoleName }) =>
      asFailures(async () => {
        const { checkConfig } = await import('./admin/check-config.ts')
        await checkConfig(role, options, shell)
      }),
    )
}

function registerDoctor(program: Command, shell: Shell): void {
  program
    .command('doctor')
    .description('check this machine for problems that affect Martillo, and suggest fixes')
    .option('--data <folder>', 'data folder (default: ./data)')
    .option('--url <url>', 'URL of the server to check (MARTILLO_URL; default: any server on this machine)')
    .option('--json', 'print machine-readable lines')
    .action((options: DoctorOptions) =>
      asFailures(async () => {
        const { examine } = await import('./admin/doctor.ts')
        await examine(options, shell)
      }),
    )
}

function registerVerify(program: Command, { io }: Shell): void {
  withBackupReadOptions(withKeyOption(program.command('verify <paths...>')))
    .description(
      'check backups, receipts, statements, bundles, checkpoints or a copied data folder, without a server',
    )
    .addOption(
      new Option(
        '--description <text>',
        "fail unless this was the lot's description when the bid was placed",
      ).conflicts('descriptionFile'),
    )
    .option('--description-file <file>', 'the same, with the text from a file')
    .option(
      '--conditions-file <file>',
      'fail unless these were the conditions of sale when the bid was placed',
    )
    .option('--json', 'print machine-readable lines')
    .addHelpText(
      'after',
      `
Exit codes: 0 proven, 1 not proven, 2 wrong usage.
Examples:
  $ martillo verify monday.tar.gz                          restores it into a temporary folder
  $ martillo verify bid.tlog-proof --key house.keys
  $ martillo verify bid.tlog-proof --key house.keys --description 'Oil on canvas, signed'
  $ martillo verify sale.jsonl --key house.keys            also replays each auction
  $ martillo verify copy/ monday.checkpoint --key house.keys`,
    )
    .action(async (paths: readonly string[], options: ReadOptions & VerifyOptions) => {
      const { isBackup, verifyBackup } = await import('./admin/restore-command.ts')
      const proofs: string[] = []
      for (const path of paths) {
        if (await isBackup(path)) await asFailures(() => verifyBackup(path, options, io))
        else proofs.push(path)
      }
      const hasClaim =
        (options.description ?? options.descriptionFile ?? options.conditionsFile) !== undefined
      if (proofs.length > 0 || hasClaim) await (await import('./admin/verify.ts')).verify(proofs, options, io)
    })
}

function registerMonitorStatus(monitor: Command, shell: Shell): void {
  monitor
    .command('status')
    .description('show servers, auction owners and recent reassignments, as seen by a monitor')
    .requiredOption('--page <url>', "URL of the monitor's page, such as http://127.0.0.1:8090")
    .option('--json', 'print machine-readable lines')
    .action(({ page }: { readonly page: string }, verb: Command) =>
      asFailures(async () => {
        const { showMonitorStatus } = await import('./admin/monitor-status.ts')
        // `--json` is also an option of the parent command, which parses it first.
        await showMonitorStatus(page, verb.optsWithGlobals<JsonOption>(), shell)
      }),
    )
}

function registerSecretVerbs(program: Command, shell: Shell): void {
  program
    .command('cluster-secret')
    .description("generate the secret that a cluster's processes use to authenticate each other")
    .option('--file <path>', 'write to this file, readable only by its owner (default: print the secret)')
    .option('--json', 'print machine-readable lines')
    .action((options: JsonOption & { readonly file?: string }) =>
      asFailures(async () => {
        const { makeSecret } = await import('./admin/secrets.ts')
        await makeSecret(options, shell)
      }),
    )
  program
    .command('health-token')
    .description("print the token required by /status, /backup and the monitor's page")
    .option('--json', 'print machine-readable lines')
    .action((options: JsonOption) =>
      asFailures(async () => {
        const { showHealthToken } = await import('./admin/secrets.ts')
        await showHealthToken(options, shell)
      }),
    )
  program
    .command('change-token-secret')
    .description('rotate the token signing key in the data folder; existing tokens stay valid for a while')
    .option('--data <folder>', 'data folder (default: ./data)')
    .option(
      '--keep-days <days>',
      'days that existing tokens stay valid; 0 invalidates them (default: the lifetime of buyer tokens)',
    )
    .option('--json', 'print machine-readable lines')
    .action((options: JsonOption & { readonly data?: string; readonly keepDays?: string }) =>
      asFailures(async () => {
        const { changeTokenSecret } = await import('./admin/token-secret.ts')
        await changeTokenSecret(options, shell)
      }),
    )
  program
    .command('webhook-key')
    .description(
      'save the webhook signing key derived from MARTILLO_JWT_SECRET; run this before changing that secret',
    )
    .requiredOption('--file <path>', 'write to this file, readable only by its owner')
    .option('--json', 'print machine-readable lines')
    .action((options: JsonOption & { readonly file: string }) =>
      asFailures(async () => {
        const { writeWebhookKey } = await import('./admin/token-secret.ts')
        await writeWebhookKey(options, shell)
      }),
    )
}
