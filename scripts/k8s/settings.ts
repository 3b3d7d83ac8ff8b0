/**
 * Loads each container's settings with its role's own configuration code.
 *
 * Any settings error that would stop a pod at startup is reported here. Source: docs/internals/spec.md
 * CONFIG1 to CONFIG7.
 */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { knownVariables, type RoleName, roles } from '../../cmd/roles.ts'
import { roleSection, secretSection } from '../../deployment/process/settings.ts'
import {
  ConfigError,
  type ConfigSections,
  loadConfig,
  variableOf,
  variablesOf,
} from '../../lib/runtime/config.ts'
import { isLoopback } from '../../lib/runtime/networks.ts'
import type { Container, EnvVariable, K8sObject, Workload } from './objects.ts'
import { keysOf, portOf, secretOfAfterSale, secretOfHouse } from './references.ts'

const root = join(import.meta.dirname, '../..')

/** Whether an image is Martillo's, in any registry. */
const isOurs = (image: string): boolean => /(^|\/)martillo[:@]/.test(`${image}:`)

/** A Martillo container, with the settings that its role reads. */
export interface Process {
  readonly workload: Workload
  readonly container: Container
  /** Undefined for one-off commands such as `create-queues`. */
  readonly role: RoleName | undefined
  readonly sections: ConfigSections
  readonly env: Readonly<Record<string, string>>
  /** The settings of all sections, by key. Empty if they fail to load. */
  readonly config: Readonly<Record<string, unknown>>
  readonly faults: readonly string[]
}

/** Reads the variables that the Dockerfile sets. Throws if its `ENV` line is missing. */
function environmentOfImage(): Readonly<Record<string, string>> {
  const text = readFileSync(join(root, 'Dockerfile'), 'utf8')
  const [, last = ''] = /^ENV NODE_ENV((?:.*\\\n)*.*)$/m.exec(text) ?? []
  const pairs = [...last.matchAll(/(MARTILLO_\w+)=(\S+)/g)].map(([, name = '', value = '']) => [name, value])
  if (pairs.length === 0) throw new Error('the Dockerfile sets no MARTILLO_… variables')
  return Object.fromEntries(pairs)
}

/** Sample values for the secrets that an operator creates by hand. */
const sampleSecrets: Readonly<Record<string, string>> = {
  ...secretOfAfterSale.samples,
  ...Object.fromEntries(secretOfHouse.keys.map((key) => [key, Buffer.alloc(32, key).toString('base64url')])),
}

/** One pod of a workload: its name, and its number where pods have one. */
export interface PodName {
  readonly name: string
  readonly ordinal?: number
}

/** The variables that Kubernetes gives a container. */
export function environmentOf(
  { env = [], envFrom = [] }: Container,
  pod: PodName,
  objects: readonly K8sObject[],
): Readonly<Record<string, string>> {
  const maps = envFrom.flatMap(({ configMapRef }) =>
    objects.filter(({ kind, metadata }) => kind === 'ConfigMap' && metadata.name === configMapRef?.name),
  )
  const own = env
    .filter(({ valueFrom }) => valueFrom?.secretKeyRef?.optional !== true)
    .map((one) => [one.name, settled(one, pod, objects)])
  return { ...Object.assign({}, ...maps.map(({ data }) => data)), ...Object.fromEntries(own) }
}

function settled(
  { value, valueFrom = {} }: EnvVariable,
  { name, ordinal }: PodName,
  objects: readonly K8sObject[],
): string {
  const { fieldRef, secretKeyRef } = valueFrom
  if (fieldRef?.fieldPath === 'metadata.name') return name
  if (fieldRef?.fieldPath === "metadata.labels['apps.kubernetes.io/pod-index']") return String(ordinal ?? '')
  return secretKeyRef === undefined ? (value ?? '') : secretValue(secretKeyRef, objects)
}

/** Returns a value from a Secret in the overlay, or else a sample value. */
export function secretValue(
  { name, key }: { readonly name: string; readonly key: string },
  objects: readonly K8sObject[],
): string {
  const made = objects.find(({ kind, metadata }) => kind === 'Secret' && metadata.name === name)
  const encoded = made?.data?.[key]
  return encoded === undefined ? (sampleSecrets[key] ?? '') : Buffer.from(encoded, 'base64').toString()
}

/**
 * Lists the pods to check: every pod of a StatefulSet, because they differ, and one pod of any other
 * workload.
 */
function samplesOf({ name, ordinals }: Workload): readonly PodName[] {
  return ordinals.length === 0
    ? [{ name: `${name}-7d9c5b6f4-x2x4z` }]
    : ordinals.map((ordinal) => ({ name: `${name}-${ordinal}`, ordinal }))
}

export async function processesOf(
  workloads: readonly Workload[],
  objects: readonly K8sObject[],
): Promise<readonly Process[]> {
  const known = await knownVariables()
  const image = environmentOfImage()
  const processes: Process[] = []
  for (const workload of workloads)
    for (const container of [...(workload.pod.initContainers ?? []), ...workload.pod.containers]) {
      if (!isOurs(container.image) || container.command !== undefined) continue
      const [verb = 'start', next = '-'] = container.args ?? []
      const role = verb in roles && next.startsWith('-') ? (verb as RoleName) : undefined
      const sections =
        role === undefined ? await sectionsOfCommand(verb) : (await roles[role].load()).sections
      for (const pod of samplesOf(workload)) {
        const env = { ...image, ...environmentOf(container, pod, objects) }
        const loaded = load(sections, env, known)
        processes.push({ workload, container, role, sections, env, ...loaded })
      }
    }
  return processes
}

/** Returns the settings sections that a one-off command reads. */
async function sectionsOfCommand(verb: string): Promise<ConfigSections> {
  if (verb !== 'create-queues') return { process: roleSection, secret: secretSection }
  const { notifier } = (await roles.notifier.load()).sections
  return notifier === undefined ? {} : { notifier }
}

function load(
  sections: ConfigSections,
  env: Readonly<Record<string, string>>,
  known: readonly string[],
): Pick<Process, 'config' | 'faults'> {
  try {
    return { config: Object.assign({}, ...Object.values(loadConfig(sections, { env, known }))), faults: [] }
  } catch (error) {
    if (!(error instanceof ConfigError)) throw error
    return { config: {}, faults: error.faults }
  }
}

/** Settings that are optional in the schema, but that a role needs in a multi-process deployment. */
const needed: Readonly<Partial<Record<RoleName, readonly string[]>>> = {
  state: ['members'],
  server: ['stateNodes', 'monitors', 'jwtSecret', 'sqsQueueUrl', 'publicUrl', 'pictures', 'backupNodes'],
  monitor: ['stateNodes'],
  notifier: ['sqsQueueUrl', 'jwtSecret', 'stateNodes'],
  orders: ['afterSaleServices', 'ordersDatabaseUrl', 'stateNodes'],
  payments: ['afterSaleServices', 'paymentsDatabaseUrl'],
  distribution: ['afterSaleServices', 'distributionDatabaseUrl'],
  delivery: ['afterSaleServices', 'deliveryDatabaseUrl'],
  reporting: ['afterSaleServices', 'reportingDatabaseUrl'],
}

/** Roles that write to their data folder. */
const keepsData: ReadonlySet<string> = new Set(['state', 'server', 'start', 'fix'])

export function settingFaults(process: Process, objects: readonly K8sObject[]): readonly string[] {
  const { workload, container, role, sections, config } = process
  const faults = [...process.faults]
  const own = new Set(variablesOf(sections))
  for (const { name } of container.env ?? [])
    if (name.startsWith('MARTILLO_') && !own.has(name)) faults.push(`${name} is no setting of this role`)
  if (process.faults.length === 0) {
    for (const key of needed[role ?? 'start'] ?? [])
      if (config[key] === undefined || String(config[key]) === '') faults.push(`${key} is missing`)
    faults.push(...portFaults(process), ...fileFaults(process, objects), ...openSecrets(process))
  }
  return [...new Set(faults)].map((fault) => `${workload.title}: ${fault}`)
}

/** Checks that the ports that the pod declares are those that the role listens on. */
function portFaults({ container, role, config }: Process): readonly string[] {
  const faults: string[] = []
  const listens = (name: string, port: unknown, host: unknown): void => {
    const said = portOf(container, name)
    if (said === undefined) return
    if (said !== port) faults.push(`port ${name} is ${said}, and the role listens on ${port ?? 'none'}`)
    if (isLoopback(String(host))) faults.push(`port ${name} is on ${host}, which no other pod reaches`)
  }
  listens('health', config['healthPort'], config['healthHost'])
  for (const name of ['state', 'monitor', 'http', 'service']) listens(name, config['port'], config['host'])
  if (role === 'fix') listens('fix', config['fixPort'], config['fixHost'])
  return faults
}

/** Checks that the files named in settings, and the role's data folder, are mounted. */
function fileFaults({ workload, container, role, sections, config }: Process, objects: readonly K8sObject[]) {
  const faults: string[] = []
  const mountOf = (path: string) =>
    container.volumeMounts?.find(({ mountPath }) => path === mountPath || path.startsWith(`${mountPath}/`))
  for (const key of Object.values(sections).flatMap(({ settings }) => Object.keys(settings))) {
    const path = config[key]
    if (!key.endsWith('File') || typeof path !== 'string') continue
    const mount = mountOf(path)
    const secret = workload.pod.volumes?.find(({ name }) => name === mount?.name)?.secret
    const keys =
      secret?.items?.map((item) => item.path) ?? keysOf('Secret', secret?.secretName ?? '', objects) ?? []
    if (mount === undefined || !keys.includes(path.slice(mount.mountPath.length + 1)))
      faults.push(`${key} is ${path}, which no volume has`)
  }
  const folder = String(config['dataDir'])
  const isWritable = mountOf(folder)?.readOnly === false || mountOf(folder)?.readOnly === undefined
  if (keepsData.has(role ?? '') && (mountOf(folder) === undefined || !isWritable))
    faults.push(`dataDir is ${folder}, where no volume can be written`)
  return faults
}

/**
 * Finds secret settings that are written in a manifest, where any reader sees them, instead of in a Secret.
 */
function openSecrets({ container, sections, env }: Process): readonly string[] {
  const secrets = Object.values(sections).flatMap(({ settings }) =>
    Object.entries(settings).flatMap(([key, setting]) =>
      setting.secret === true ? variableOf(key, setting) : [],
    ),
  )
  const isReferred = (variable: string): boolean =>
    container.env?.some(({ name, valueFrom }) => name === variable && valueFrom !== undefined) === true
  return secrets
    .filter((variable) => env[variable] !== undefined && !isReferred(variable))
    .map((variable) => `${variable} is a secret: refer to it with secretKeyRef`)
}
