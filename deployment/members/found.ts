/**
 * Makes a data folder, new or with a single server's data, the first member of a cluster.
 *
 * This runs once, before anything is served: it backs the data up, switches the features on, and writes the shared record.
 * `member.json` comes last, so an interrupted attempt starts over.
 */
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { type Clock, sleep } from '../../lib/runtime/clock.ts'
import { nameIdOf } from '../../lib/wire/cluster-id.ts'
import { listenWithKeys } from '../../lib/wire/psk.ts'
import { formatAddress } from '../../lib/wire/stream.ts'
import { keepSecret } from '../../server/index.ts'
import { loadWebhookKey } from '../../services/notifier/index.ts'
import {
  openSingleNode,
  readFolderMembers,
  reads,
  type SingleNode,
  StoreError,
} from '../../state-cluster/index.ts'
import { openLocalState } from '../backup/downloads.ts'
import { describeDeployment } from '../backup/settings.ts'
import { readVersion } from '../process/installation.ts'
import { mergeBackup, readSavedSettings, type SavedSettings } from '../settings/saved-settings.ts'
import { readSwitchState, switchFeaturesOn } from '../upgrade/features.ts'
import { isHoldInForce } from '../upgrade/settings.ts'
import { UpgradeBackup } from '../upgrade/upgrade-backup.ts'
import { createMemberKey, nameKey } from './keys.ts'
import { readSignersFile, signersPart } from './ledger-signers.ts'
import { type MemberFile, nameInRaft, nameMember, writeMemberFile } from './member-file.ts'
import { parseCaller } from './network.ts'
import { listKeyFiles, type MemberOptions } from './options.ts'
import { planListening } from './port.ts'
import { countRemovals, type Roster, rosterPart } from './roster.ts'
import { MemberError } from './settings.ts'
import { readKeyTexts, sharedKeysPart } from './shared-keys.ts'
import { officePart } from './shared-office.ts'
import { writeParts } from './shared-record.ts'

/** Members greet each other every second. */
const listenForCallsMs = 2_500

/** `earlier` is the file of a folder that was a member before, and has run alone since. */
export async function foundCluster(
  options: MemberOptions,
  address: string,
  earlier: MemberFile | undefined,
): Promise<MemberFile> {
  const { clock, config, logger, onFatal, onProgress } = options
  const { dataDir } = config.server
  const nodeId = earlier?.nodeId ?? 1
  const wasFoundedEmpty = !existsSync(join(dataDir, 'state'))
  const office = await readSavedSettings(dataDir)
  await refuseSeparateRoles(dataDir, nodeId, clock.nowMs())
  // An address that cannot be used must fail before the features are switched on, which is final.
  await checkAddress(address, earlier === undefined ? listenForCallsMs : 0, clock)

  const node = await openSingleNode({
    dataDir,
    clock,
    groupCount: config.state.groupCount,
    lastNodeId: earlier?.nodeId,
    holdsFloor: true,
    hold: config.upgrade.holdUpgrade,
    settings: { acceptClock: config.state.acceptClock, opensLedger: config.state.ledger },
    onMigrated: (facts) => logger.warn('data_migrated', { ...facts }),
    onProgress,
    onFatal,
  })
  try {
    const keys = await createKeys(options)
    await upgrade(node, options, office)

    const key = createMemberKey()
    const nextNodeId = earlier?.nextNodeId ?? nodeId + 1
    const self = { nodeId, address, keyName: nameKey(key), hasJoined: true }
    const roster: Roster = { keys: [key], nextNodeId, members: [self], invitations: [] }
    const { version } = await node.read(reads.sharedRecord, { known: 0 })
    await writeParts(node, version, {
      [rosterPart]: { ...roster, keyRemovals: countRemovals(roster) },
      [sharedKeysPart]: keys,
      [officePart]: office,
      [signersPart]: await readSignersFile(dataDir),
    })

    const file: MemberFile = {
      retiredKeys: [],
      ...earlier,
      stage: 'member',
      wasFoundedEmpty,
      nodeId,
      cluster: nameIdOf(node.clusterId),
      groupCount: node.groups.length,
      keys: [key],
      version: version + 1,
      nextNodeId,
      members: [{ nodeId, address }],
    }
    await writeMemberFile(dataDir, file)
    return file
  } finally {
    await node.close()
  }
}

/**
 * Opens the port for `waitMs`. If members of a running cluster call it meanwhile, this machine is one of theirs that has lost its
 * data folder, or has a restored one, and must not become a second site.
 */
async function checkAddress(address: string, waitMs: number, clock: Clock): Promise<void> {
  const called = new AbortController()
  let calledId = 0
  const port = await listenWithKeys(planListening(address).listen, {
    identify(identity) {
      const caller = parseCaller(identity)
      if (caller?.kind !== 'member' || caller.to === 0) return undefined
      calledId = caller.to
      called.abort()
      return undefined
    },
    accept: () => undefined,
  })
  await sleep(clock, waitMs, called.signal)
  await port.close()
  if (waitMs === 0 || calledId === 0) return

  const name = nameMember(calledId)
  throw new MemberError(
    'address_taken',
    `a running cluster expects ${name} at ${address}, but this data folder is not that member's. If its disk is not ` +
      `mounted, mount it. To replace it, run \`martillo member remove ${name}\` and \`martillo member invite\` on ` +
      'another member, and join with an empty folder. To start a separate cluster, use another address',
  )
}

async function refuseSeparateRoles(dataDir: string, nodeId: number, nowMs: number): Promise<void> {
  if (!existsSync(join(dataDir, 'state'))) return
  const members = await readFolderMembers(dataDir, nowMs).catch((error: unknown) => {
    // Opening the folder migrates it or gives the better message.
    if (error instanceof StoreError) return []
    throw error
  })

  const own = formatAddress(nameInRaft(nodeId))
  if ([...members].every(([, address]) => formatAddress(address) === own)) return
  throw new MemberError(
    'foreign_data',
    `${dataDir} belongs to a cluster of separate roles, or to a member whose member.json is lost. ` +
      'To start a cluster of members with its data, take a backup and restore it to a single server first',
  )
}

/** Creates the keys of a new folder, as a single server's first start does, and returns all keys. */
async function createKeys({ config, logger }: MemberOptions): ReturnType<typeof readKeyTexts> {
  const files = listKeyFiles(config)
  const [token, webhook] = files
  if (token.given === undefined) await keepSecret(token.path, logger)
  loadWebhookKey(webhook.path)
  return await readKeyTexts(files)
}

async function upgrade(node: SingleNode, options: MemberOptions, office: SavedSettings): Promise<void> {
  const { clock, config, logger } = options
  if ((await readSwitchState(node)) === 'on') return

  const backup = new UpgradeBackup({
    archives: {
      clock,
      config: mergeBackup(config.backup, office.backup),
      deployment: describeDeployment(config, join(config.server.dataDir, 'pictures')),
      openState: () => openLocalState(node.backupSource),
    },
    isWanted: config.state.upgradeBackup,
    version: readVersion(),
    logger,
    cluster: node,
  })
  await backup.beforeFeatures().catch((cause: Error) => {
    throw new MemberError('backup_failed', cause.message, { cause })
  })

  await node.raiseFloor()
  if (isHoldInForce(config.upgrade.holdUpgrade)) return
  await switchFeaturesOn(node)
  logger.warn('features_switched_on', {
    effect: 'an older version can no longer open this data',
  })
}
