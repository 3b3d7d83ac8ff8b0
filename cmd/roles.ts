/**
 * The table of roles: each role's command, its options, and the module that implements it.
 *
 * Reading this table loads no role, so client commands start fast and need no native packages.
 * Source: docs/reference/protocol.md, "Command line".
 */

import type { Role } from '../deployment/process/role.ts'
import type { ConsumerName } from '../services/after-sale/index.ts'

/** One option of a role's command. */
export interface RoleOption {
  /** As commander reads it: `--port <port>`. */
  readonly flags: string
  readonly doc: string
  /** The setting that it overrides. Absent: it changes nothing. */
  readonly setting?: string
}

export interface RoleEntry {
  readonly description: string
  readonly options: readonly RoleOption[]
  load(): Promise<Role>
}

const host: RoleOption = {
  flags: '--host <address>',
  doc: 'address to listen on (default: 127.0.0.1)',
  setting: 'host',
}
const port: RoleOption = {
  flags: '--port <port>',
  doc: 'port to listen on, 0 for a free one (default: 8080)',
  setting: 'port',
}
const data: RoleOption = {
  flags: '--data <folder>',
  doc: 'folder for all persistent data (default: ./data)',
  setting: 'dataDir',
}
const json: RoleOption = {
  flags: '--json',
  doc: 'print machine-readable lines; the first is {"event":"listening",…}',
}
const stateNodes: RoleOption = {
  flags: '--state <list>',
  doc: 'addresses of state nodes: host:port,host:port',
  setting: 'stateNodes',
}

const acceptClock: RoleOption = {
  flags: '--accept-clock',
  doc: 'skip the clock check when starting as the only node',
  setting: 'acceptClock',
}

const start: RoleEntry = {
  description: 'run everything on this machine: state, server, notifier and web page in one process',
  options: [
    host,
    {
      flags: '--domain <name>',
      doc: "serve https://NAME with a certificate from Let's Encrypt, whose terms you accept",
      setting: 'domain',
    },
    {
      flags: '--member-address <host:port>',
      doc: 'run as a member of a cluster; the other members reach this machine here',
      setting: 'memberAddress',
    },
    {
      flags: '--member-domain <name>',
      doc: 'with --domain: a name that points to this member alone',
      setting: 'memberDomain',
    },
    {
      flags: '--join <invitation>',
      doc: 'join a cluster with an invitation from martillo member invite',
      setting: 'invitation',
    },
    {
      flags: '--find-members <list>',
      doc: 'new addresses of other members, if all members have moved',
      setting: 'findMembers',
    },
    { flags: '--open', doc: 'open the office in a browser' },
    { flags: '--lan', doc: 'serve phones on the local network, and print their address and a QR code' },
    port,
    data,
    { ...json, doc: 'print machine-readable lines; the first is {"event":"listening","url":…}' },
    acceptClock,
    {
      flags: '--after-sale',
      doc: 'create orders for sold lots, with payment, distribution and delivery',
      setting: 'afterSale',
    },
    { flags: '--drill', doc: 'send, charge, ship and back up nothing', setting: 'drill' },
    { flags: '--demo', doc: 'run demo sales with simulated bidders, by default in ./demo-data' },
  ],
  load: async () => (await import('./all-in-one.ts')).allInOne,
}

const state: RoleEntry = {
  description: 'run one node of the state cluster',
  options: [
    data,
    json,
    host,
    port,
    {
      flags: '--node-id <number>',
      doc: 'id of this node, starting at 1; never reuse an id',
      setting: 'nodeId',
    },
    {
      flags: '--members <list>',
      doc: 'all members of the new cluster: 1=host:port,2=host:port,3=host:port',
      setting: 'members',
    },
    {
      flags: '--cluster <name>',
      doc: 'name of the cluster, the same on all nodes (default: martillo)',
      setting: 'cluster',
    },
    {
      flags: '--join',
      doc: 'join an existing cluster; --members then lists its current members',
      setting: 'join',
    },
    acceptClock,
  ],
  load: async () => (await import('./state.ts')).stateRole,
}

const server: RoleEntry = {
  description: 'run one server that connects to separate state nodes',
  options: [
    data,
    json,
    host,
    port,
    stateNodes,
    {
      flags: '--monitors <list>',
      doc: 'addresses of all monitors: host:port,host:port',
      setting: 'monitors',
    },
    {
      flags: '--id <name>',
      doc: 'name of this server, unique among running servers (default: server-1)',
      setting: 'serverId',
    },
  ],
  load: async () => (await import('./server.ts')).serverRole,
}

const monitor: RoleEntry = {
  description: 'monitor servers, and reassign the auctions of a failed server',
  options: [
    // A monitor stores nothing, but accepts the option for consistency with the other roles.
    { flags: data.flags, doc: data.doc },
    json,
    host,
    port,
    stateNodes,
    {
      flags: '--page-port <port>',
      doc: 'port of the page for operators, 0 for a free one (default: none)',
      setting: 'healthPort',
    },
    { flags: '--id <name>', doc: 'name of this monitor (default: monitor)', setting: 'monitorId' },
  ],
  load: async () => (await import('./monitor.ts')).monitorRole,
}

const notifier: RoleEntry = {
  description: 'deliver notifications from the queue SQS_QUEUE_URL to webhooks',
  options: [data, json, stateNodes],
  load: async () => (await import('./notifier.ts')).notifierRole,
}

const fix: RoleEntry = {
  description: 'run a FIX 4.4 gateway to the exchange',
  options: [
    data,
    json,
    { ...host, setting: 'fixHost' },
    { ...port, doc: 'port to listen on, 0 for a free one (default: 9878)', setting: 'fixPort' },
    {
      flags: '--house <list>',
      doc: 'server URLs (default: http://127.0.0.1:8080)',
      setting: 'houseUrls',
    },
  ],
  load: async () => (await import('./fix.ts')).fixRole,
}

function orderService(name: ConsumerName, description: string, ...more: readonly RoleOption[]): RoleEntry {
  return {
    description,
    options: [
      data,
      json,
      host,
      { ...port, doc: 'port to listen on, 0 for a free one (default: 7200)' },
      ...more,
    ],
    load: async () => (await import('./order-service.ts')).orderServiceRole(name),
  }
}

export const roles = {
  start,
  state,
  server,
  monitor,
  notifier,
  fix,
  orders: orderService('orders', 'create and track an order for each sale', stateNodes),
  payments: orderService('payments', 'take and refund the payments of orders'),
  distribution: orderService('distribution', 'arrange packing for paid orders'),
  delivery: orderService('delivery', 'hand packed orders to a carrier'),
  reporting: orderService('reporting', 'record order events for reports'),
}
export type RoleName = keyof typeof roles
export const roleNames = Object.keys(roles) as readonly RoleName[]

/** Roles that run as processes of their own, in a cluster. */
export const singleRoles = roleNames.filter((name) => name !== 'start')

/** Variables that client commands read. Roles must not report them as misspelt settings. */
const clientVariables = ['MARTILLO_URL', 'MARTILLO_TOKEN']

/** The variables of all roles and commands, because several of them may share one environment. */
export async function knownVariables(): Promise<readonly string[]> {
  const { variablesOf } = await import('../lib/runtime/config.ts')
  const loaded = await Promise.all(roleNames.map(async (name) => await roles[name].load()))
  return [...clientVariables, ...loaded.flatMap(({ sections }) => variablesOf(sections))]
}

/** Like `knownVariables`, but loads the other roles only if the environment has a variable that `role` does not read. */
export async function listOtherVariables(role: Role, env: object): Promise<readonly string[]> {
  const { variablesOf } = await import('../lib/runtime/config.ts')
  const own = new Set([...clientVariables, ...variablesOf(role.sections)])
  const hasOthers = Object.keys(env).some((name) => name.startsWith('MARTILLO_') && !own.has(name))
  return hasOthers ? await knownVariables() : clientVariables
}
