/**
 * Reads and changes the deployment-wide settings, the enabled features and the cluster time, in every Raft
 * group.
 *
 * A successful response shows what the groups hold after the change, and lists any that differ. If some
 * groups may have missed a change, the problem response names them, and retrying the request makes them
 * equal.
 * Source: docs/internals/spec.md HOUSE4 to HOUSE6, HOUSE9.
 */

import { assert } from '../../../lib/runtime/assert.ts'
import type { HouseBody, HouseGroup } from '../../../protocol/http/http-answers.ts'
import { forEver, type HttpBodyOf } from '../../../protocol/http/http-bodies.ts'
import type { GroupId } from '../../../protocol/ids.ts'
import type { IncrementTable } from '../../../protocol/money.ts'
import {
  contactFields,
  issuerFields,
  siteFields,
  timeZoneError,
} from '../../../protocol/office/organisation.ts'
import { isTimeZone } from '../../../protocol/values/local-time.ts'
import {
  archiveAfterMsDefault,
  type Cluster,
  type ClusterProcess,
  type ConfigureHouse,
  featureNameOf,
  type HouseView,
  knownFeatures,
  type Reply,
  reads,
  type Sender,
  type ShiftClock,
  settingsFault,
  settingsVersion,
} from '../../../state-cluster/engine.ts'
import { clusterFault, jsonAnswer, problemAnswer } from '../http/answers.ts'
import type { HttpAnswer } from '../transport/socket.ts'

type Groups = Pick<Cluster, 'groups' | 'read' | 'processes' | 'propose'>

/**
 * Attempts to change the deployment's settings while other operators change them too. After that, the request is
 * refused and can be retried.
 */
const attemptsMax = 8
/** Processes of an older version that the response to an upgrade names. */
const namesMax = 20

/** An empty string removes one of these settings. */
const textFields = [...issuerFields, ...siteFields, 'receiptWording', 'publicContact'] as const

export async function showHouse(cluster: Groups): Promise<HttpAnswer> {
  const { body, version } = await houseOf(cluster)
  return jsonAnswer(200, body, { ETag: `"${version}"` })
}

/** The sender of a change, and the `ETag` that it expects. An empty `ifMatch` or `*` matches any version. */
interface Change {
  readonly by: Sender
  readonly ifMatch?: string
}

export async function configureHouse(
  cluster: Groups,
  body: HttpBodyOf<'configureHouse'>,
  { by, ifMatch = '' }: Change,
): Promise<HttpAnswer> {
  const { features, reason: _, ...asked } = body
  if (features === undefined && Object.keys(asked).length === 0)
    return problemAnswer('field_invalid', { detail: 'name a setting, or features, to change' })
  if (asked.timeZone && !isTimeZone(asked.timeZone))
    return problemAnswer('terms_invalid', { detail: `timeZone ${timeZoneError}` })
  const outdated = features === undefined ? undefined : nameOutdatedProcesses(await cluster.processes())
  if (outdated !== undefined) {
    const detail = `all processes must run this version first, and these do not: ${outdated}`
    return problemAnswer('terms_invalid', { detail })
  }
  const wanted = features === undefined ? [] : knownFeatures
  const isWanted = (version: string): boolean =>
    ifMatch === '' || /^\s*\*\s*$/.test(ifMatch) || ifMatch.includes(`"${version}"`)
  let isMade = false
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const before = await viewsOf(cluster)
    const version = versionOf(before)
    if (!isMade && !isWanted(version)) return changedSince(version)
    const changes = before.map(({ groupId, view }, at) => ({
      groupId,
      command: {
        type: 'configure_house' as const,
        // Once the first group has the change, the others copy its current settings.
        settings: isMade && at > 0 ? firstOf(before).settings : changed(view.settings, asked),
        features: wanted,
        // Compare-and-set, so that a concurrent change to the other settings is not overwritten.
        expected: settingsVersion(view.settings),
        // Only the first group records the audit event.
        ...(at === 0 && { by }),
      },
    }))
    const outcome = await changeHouse(cluster, changes, isMade)
    if (outcome.answer !== undefined) return outcome.answer
    isMade = outcome.isMade
  }
  return problemAnswer('overloaded', { detail: 'another request is changing the settings; try again' })
}

/**
 * Names the processes that do not know all features of this build. A node that applies an unknown feature
 * exits, so they block the upgrade.
 */
export function nameOutdatedProcesses(processes: readonly ClusterProcess[]): string | undefined {
  const isBehind = ({ features = [] }: ClusterProcess): boolean =>
    knownFeatures.some((feature) => !features.includes(feature))
  const behind = processes.filter(isBehind)
  if (behind.length === 0) return undefined
  const names = behind.map(({ name, features }) => (features === undefined ? `${name} (not reached)` : name))
  return names.slice(0, namesMax).join(', ')
}

function changedSince(version: string): HttpAnswer {
  const detail = `the settings have changed: they are now at version "${version}"`
  return problemAnswer('state_changed', { status: 412, detail }, { ETag: `"${version}"` })
}

/**
 * Applies a change to the first group, which orders concurrent changes, and then to the others. A result
 * without `answer` means that the settings changed since they were read.
 */
async function changeHouse(
  cluster: Groups,
  changes: readonly (GroupChange & { readonly command: ConfigureHouse })[],
  wasMade: boolean,
): Promise<{ readonly isMade: boolean; readonly answer?: HttpAnswer }> {
  const faultOf = (): string | undefined =>
    changes.map(({ command }) => settingsFault(command.settings)).find((fault) => fault !== undefined)
  const first = wasMade ? [] : await outcomesOf(cluster, changes.slice(0, 1))
  if (first.some(isStale)) return { isMade: false }
  const isMade = first.every(isDone)
  const others = isMade ? await outcomesOf(cluster, changes.slice(1)) : []
  if (others.some(isStale)) return { isMade: true }
  const judged = wasMade ? changes.slice(1) : changes
  return { isMade, answer: await answerOf(cluster, judged, [...first, ...others], faultOf) }
}

function isDone(outcome: PromiseSettledResult<Reply>): boolean {
  return outcome.status === 'fulfilled' && outcome.value.ok
}

function isStale(outcome: PromiseSettledResult<Reply>): boolean {
  return outcome.status === 'fulfilled' && !outcome.value.ok && outcome.value.code === 'state_changed'
}

/** Shifts cluster time, for when timestamps are far from real time. A retry does not shift it twice. */
export async function shiftClock(cluster: Groups, toMs: number, by: Sender): Promise<HttpAnswer> {
  const command: ShiftClock = { type: 'shift_clock', toMs }
  // Only the first group records the audit event. The others are changed only if it succeeds.
  const changes = cluster.groups.map((groupId, at) => ({
    groupId,
    command: at === 0 ? { ...command, by } : command,
  }))
  const first = await outcomesOf(cluster, changes.slice(0, 1))
  const others = first.every(isDone) ? await outcomesOf(cluster, changes.slice(1)) : []
  const fault = (): string => 'to must be a time in milliseconds since 1970'
  return await answerOf(cluster, changes, [...first, ...others], fault)
}

/**
 * Merges a change into the settings. `null` for a currency removes its increment table, and keeping history
 * forever removes `historyForMs`.
 */
function changed(
  settings: HouseView['settings'],
  change: Omit<HttpBodyOf<'configureHouse'>, 'features' | 'reason'>,
): HouseView['settings'] {
  const { historyForMs, increments, ...asked } = change
  const { historyForMs: keptMs, increments: before, ...kept } = settings
  const { organisationName, timeZone, requiredContact, organisationKind, paperSize, ...others } = {
    ...kept,
    ...asked,
  }
  for (const field of textFields) if (!others[field]) delete others[field]
  if (others.paymentDays === 0) delete others.paymentDays
  const required = contactFields.filter((field) => requiredContact?.includes(field))
  const wantedMs = historyForMs ?? keptMs ?? forEver
  const tables = Object.entries({ ...before, ...increments })
    .filter((entry): entry is [string, IncrementTable] => entry[1] !== null)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  return {
    ...others,
    ...(organisationKind && { organisationKind }),
    ...(paperSize && { paperSize }),
    ...(organisationName && { organisationName }),
    ...(timeZone && { timeZone }),
    ...(required.length > 0 && { requiredContact: required }),
    ...(wantedMs === forEver ? {} : { historyForMs: wantedMs }),
    ...(tables.length === 0 ? {} : { increments: Object.fromEntries(tables) }),
  }
}

interface GroupChange {
  readonly groupId: GroupId
  readonly command: ConfigureHouse | ShiftClock
}

type GroupView = { readonly groupId: GroupId; readonly view: HouseView }

function firstOf(views: readonly GroupView[]): HouseView {
  const [first] = views
  assert(first !== undefined, 'a house has a group')
  return first.view
}

function versionOf(views: readonly GroupView[]): string {
  return settingsVersion(firstOf(views).settings)
}

async function outcomesOf(
  cluster: Groups,
  changes: readonly GroupChange[],
): Promise<PromiseSettledResult<Reply>[]> {
  return await Promise.allSettled(changes.map(({ groupId, command }) => cluster.propose(groupId, command)))
}

/**
 * Builds the response from the groups' outcomes. The last changes may not have been proposed. `faultOf`
 * explains a rejection.
 */
async function answerOf(
  cluster: Groups,
  changes: readonly GroupChange[],
  outcomes: readonly PromiseSettledResult<Reply>[],
  faultOf: () => string | undefined,
): Promise<HttpAnswer> {
  const faults = outcomes.filter((outcome) => outcome.status === 'rejected')
  const replies = outcomes.filter((outcome) => outcome.status === 'fulfilled').map(({ value }) => value)
  if (replies.some((reply) => !reply.ok)) {
    const detail = faultOf()
    return problemAnswer('terms_invalid', detail === undefined ? {} : { detail })
  }
  if (faults.length === 0) return await showHouse(cluster)
  const codes = new Set<NonNullable<ReturnType<typeof clusterFault>>>()
  for (const { reason } of faults) {
    const code = clusterFault(reason)
    if (code === undefined) throw reason
    codes.add(code)
  }
  // The change is certain to have failed only when no group has made it or may have made it.
  const [only] = codes
  const isSure = replies.length === 0 && codes.size === 1 && only !== undefined
  const missing = changes
    .filter((_, at) => outcomes[at]?.status !== 'fulfilled')
    .map(({ groupId }) => groupId)
  const detail = `changed in ${replies.length} of ${changes.length} groups, not known to be changed: ${missing.slice(0, 10).join(', ')}; send the request again`
  return problemAnswer(isSure ? only : 'outcome_unknown', { detail })
}

async function viewsOf(cluster: Groups): Promise<readonly GroupView[]> {
  return await Promise.all(
    cluster.groups.map(async (groupId) => ({ groupId, view: await cluster.read(reads.house, { groupId }) })),
  )
}

/** A feature counts as on when it is on in every group. */
async function houseOf(cluster: Groups): Promise<{ readonly body: HouseBody; readonly version: string }> {
  const views = await viewsOf(cluster)
  const groups = views.map(
    ({ groupId, view }): HouseGroup => ({
      group: groupId,
      settings: {
        ...view.settings,
        archiveAfterMs: view.settings.archiveAfterMs ?? archiveAfterMsDefault,
        historyForMs: view.settings.historyForMs ?? forEver,
      },
      features: view.features.map(featureNameOf),
    }),
  )
  const none: HouseGroup['settings'] = {
    outageExtensionMinMs: 0,
    outageThresholdMs: 0,
    archiveAfterMs: 0,
    historyForMs: forEver,
  }
  const [first = { settings: none, features: [] }] = groups
  const features = first.features.filter((name) => groups.every((group) => group.features.includes(name)))
  const body = {
    settings: first.settings,
    features,
    featuresOff: knownFeatures.map(featureNameOf).filter((name) => !features.includes(name)),
  }
  const areAlike = groups.every(
    (group) =>
      group.features.length === features.length &&
      group.settings.outageExtensionMinMs === first.settings.outageExtensionMinMs &&
      group.settings.outageThresholdMs === first.settings.outageThresholdMs &&
      group.settings.recoveryMs === first.settings.recoveryMs &&
      group.settings.archiveAfterMs === first.settings.archiveAfterMs &&
      group.settings.historyForMs === first.settings.historyForMs &&
      group.settings.organisationName === first.settings.organisationName &&
      group.settings.timeZone === first.settings.timeZone &&
      textFields.every((field) => group.settings[field] === first.settings[field]) &&
      String(group.settings.requiredContact) === String(first.settings.requiredContact) &&
      JSON.stringify(group.settings.increments) === JSON.stringify(first.settings.increments),
  )
  return { body: areAlike ? body : { ...body, groups }, version: versionOf(views) }
}
