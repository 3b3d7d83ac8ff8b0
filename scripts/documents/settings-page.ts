/** Generates docs/reference/settings.md from the settings that each role declares. */
import { type RoleName, roleNames, roles } from '../../cmd/roles.ts'
import { assert } from '../../lib/runtime/assert.ts'
import { type ConfigLine, describeConfig, variableOf } from '../../lib/runtime/config.ts'
import { formatCode, formatRoles, formatRoleTables, formatTable, generatedNote } from './markdown.ts'

/** The settings that a production deployment sets, by key, and when it needs them. */
const production: Readonly<Record<string, string>> = {
  publicUrl: 'Always, so that links and single sign-on use your public address',
  dataDir: 'Always: a folder on a local disk',
  trustedProxies: 'Behind a proxy. Otherwise all clients share one rate limit',
  operatorNetworks: 'To let Prometheus read metrics from another machine',
  backupTo: 'Always, unless you take backups yourself',
  backupRecipient: 'When backups leave the machine',
  smtpUrl: 'To send sign-in codes, invitations and notices',
  mailFrom: 'With a mail server',
  defaultCurrency: 'If you do not sell in US dollars',
  registrationOpen: 'Set it to false if only invited people may bid',
  afterSale: 'To turn sold lots into orders',
  host: 'In a cluster or a container, to accept connections from other machines',
  clusterSecretFile: 'In a cluster: the same secret for every process',
  nodeId: 'In a cluster: a different number for each state node',
  members: 'In a cluster: on every state node',
  stateNodes: 'In a cluster: on servers, monitors and notifiers',
  serverId: 'In a cluster: a different name for each server',
  monitors: 'In a cluster: on every server',
  jwtSecret: 'In a cluster: the same key for all servers and notifiers',
  pictures: 'In a cluster: a bucket or folder that all servers share',
  sqsQueueUrl: 'In a cluster, to deliver webhooks and e-mail notices',
  healthPort: 'In a cluster, for probes, metrics and backups',
}

/** A setting belongs to the first topic that matches `section.key`. The last topic takes the rest. */
const topics: readonly (readonly [title: string, pattern: RegExp])[] = [
  ['Addresses and data', /\.(host|port|publicUrl|serverUrls|dataDir|carrier|serverTls\w+|defaultCurrency)$/],
  ['Automatic HTTPS', /^domain\./],
  ['Proxies and browsers', /\.(trustedProxies|forwardedHeader|corsOrigins)$/],
  ['Tokens and sign-in', /\.(jwt|jwks|token|oidc|authority|registrationOpen)/],
  ['E-mail', /\.(smtp|mail)/],
  ['Text messages', /\.(twilio|texts)/],
  ['Notifications', /^notifier\.|\.publishWindow$/],
  ['Pictures', /\.picture/],
  ['Office and card payments', /^setup\.|\.(stripe|paymentsUrl|pdfFonts|invoiceRecipientDays)/],
  ['Backup', /^backup\./],
  ['Health, logs and traces', /^(process|logs|traces)\.(?!timeoutScale)|\.(logRequests|operatorNetworks)$/],
  ['Cluster', /^(state|cluster|secret|tls|link|watch|monitor)\b|\.(serverId|timeoutScale)$/],
  ['Members', /^member\./],
  ['After-sale services', /^after-sale/],
  ['FIX gateway', /^fix\./],
  ['Limits and timeouts', /./],
]

interface Row extends ConfigLine {
  readonly readBy: RoleName[]
}

/** One row per variable, or several if roles declare the variable differently. */
async function listSettings(): Promise<readonly Row[]> {
  const rows = new Map<string, Row>()
  for (const role of roleNames) {
    for (const line of describeConfig((await roles[role].load()).sections)) {
      const id = JSON.stringify([line.variable, line.kind, line.default, line.doc])
      const row = rows.get(id) ?? { ...line, readBy: [] }
      if (!row.readBy.includes(role)) row.readBy.push(role)
      rows.set(id, row)
    }
  }
  const order = [...rows.values()].map(({ variable }) => variable)
  return [...rows.values()].sort((a, b) => order.indexOf(a.variable) - order.indexOf(b.variable))
}

export async function writeSettingsPage(): Promise<string> {
  const rows = await listSettings()
  const variables = new Map(rows.map(({ key, variable }) => [key, formatCode(variable)]))
  const formatRow = (row: Row): string[] => [
    formatCode(row.variable) + (row.key in production ? ' ★' : ''),
    row.kind.replace('texts separated by commas', 'list').replace(` to ${Number.MAX_SAFE_INTEGER}`, ''),
    row.default ? row.default.split(',').map(formatCode).join(', ') : '',
    // Descriptions name other settings by their camelCase keys. Example URLs must not become links.
    row.doc
      .replace(/\b[a-z]+[A-Z]\w*/g, (word) => variables.get(word) ?? word)
      .replace(/\b[a-z\d]+:\/\/[^\s,)]*[\w/]|\*=\w+|"[^"]*<[^"]*"|mailto:\S*\w/g, formatCode)
      .replace(/docs\/(\S+\.md)/g, '[guide](../$1)')
      .replace(/\.?$/, '.'),
    formatRoles(row.readBy),
  ]
  const needed = Object.entries(production).map(([key, when]) => {
    const variable = variables.get(key)
    assert(variable !== undefined, `${key} is not a setting`)
    return [variable, `${when}.`]
  })
  const sections = topics.map((topic) => {
    const own = rows.filter(
      ({ section, key }) => topics.find(([, pattern]) => pattern.test(`${section}.${key}`)) === topic,
    )
    const head = ['variable', 'type', 'default', 'description', 'roles']
    return `## ${topic[0]}\n\n${formatRoleTables('Read by', head, own.map(formatRow))}`
  })
  const ofStart = Object.values((await roles.start.load()).sections).flatMap(({ settings }) =>
    Object.entries(settings),
  )
  const notInherited = new Map(
    ofStart.flatMap(([key, setting]) =>
      setting.notInherited
        ? [[formatCode(variableOf(key, setting)), `${setting.notInherited}.`] as const]
        : [],
    ),
  )
  const ofMachine = ofStart.flatMap(([key, setting]) =>
    setting.scope === 'machine' ? [formatCode(variableOf(key, setting))] : [],
  )
  return `# Settings

${generatedNote}

Settings are environment variables. A command-line option overrides the environment, and the environment overrides the file given with
\`--config\`. An empty variable counts as unset, and an unknown \`MARTILLO_…\` variable is an error. Lists are separated by commas.
\`martillo init\` writes a configuration file, and \`martillo check-config --role server\` checks and prints a role's settings.

A role is the command that reads the setting: \`start\` runs everything in one process, and "after-sale" stands for \`orders\`, \`payments\`,
\`distribution\`, \`delivery\` and \`reporting\`.

## What production needs

These are marked ★ below. The other defaults suit most deployments.

${formatTable(['variable', 'when to set it'], needed)}

${sections.join('\n\n')}

## Settings of one machine

[Members compare](../operating/members.md#settings) all settings except these, which may differ from machine to machine:

${[...new Set(ofMachine)].sort().join(', ')}.

## Settings that members do not inherit

A member [inherits](../operating/members.md#inherited-settings) all other settings except these. Set them on each member.

${formatTable(['variable', 'reason'], [...notInherited].sort())}

## Other variables

| variable | description |
|---|---|
| \`MARTILLO_URL\` | The server that client commands use, like \`--url\`. |
| \`MARTILLO_TOKEN\` | The access token of client commands, like \`--token\`. Default: read from the data folder. |
| \`AWS_REGION\`, \`AWS_ACCESS_KEY_ID\`, \`AWS_SECRET_ACCESS_KEY\` | Read by the AWS SDK for S3 and SQS, like its other variables, profiles and roles. |
| \`OTEL_SERVICE_NAME\` | The \`service.name\` of exported logs and traces. Default: \`martillo-ROLE\`. |
| \`OTEL_RESOURCE_ATTRIBUTES\` | More resource attributes, as \`team=art,region=eu\`. Percent-encode \`,\` and \`=\` in values. A malformed list is ignored. |
`
}
