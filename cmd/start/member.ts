import { certificateService } from '../../deployment/certificates/certificate-keeper.ts'
import { administerMembers } from '../../deployment/members/admin.ts'
import { MemberBackup } from '../../deployment/members/backup.ts'
import { shareCertificates, startAccountRetirement } from '../../deployment/members/certificates.ts'
import { findDirectUrl, followUrls } from '../../deployment/members/client-urls.ts'
import { judgeMembers, measureHealth } from '../../deployment/members/health.ts'
import { startSigners } from '../../deployment/members/ledger-signers.ts'
import { MemberNotifications } from '../../deployment/members/notifications.ts'
import { startPictures } from '../../deployment/members/pictures.ts'
import { watchForSecondSite } from '../../deployment/members/second-site.ts'
import { reportToMonitors, servingService } from '../../deployment/members/serving.ts'
import { shareOfficeSettings } from '../../deployment/members/shared-office.ts'
import { SharedSettings } from '../../deployment/members/shared-settings.ts'
import { startMember } from '../../deployment/members/start-member.ts'
import { listOfferedTexts } from '../../deployment/settings/start-settings.ts'
import { waitForFloor } from '../../deployment/upgrade/features.ts'
import { listDeploymentValues } from '../../lib/runtime/config.ts'
import type { StartService } from '../../lib/runtime/services.ts'
import { inheritSettings, type Options, sections } from './settings.ts'
import type { Topology } from './topology.ts'

export async function startAsMember(
  start: StartService,
  options: Options,
  replica: Parameters<typeof startMember>[2],
): Promise<Topology> {
  const { config: own, metrics } = options
  const member = await startMember(start, options, replica)
  const settings = await SharedSettings.start(start, member, own, {
    values: listDeploymentValues(sections, own),
    offered: listOfferedTexts(sections, own),
  })
  const { config, taken } = inheritSettings(options, settings.read())
  settings.noteTaken(taken)
  measureHealth(metrics, () => judgeMembers(member.list(), settings))

  await startAccountRetirement(start, member, config)
  const certificate = await start(
    certificateService({ ...options, config, sharing: shareCertificates(member) }),
  )

  return {
    config,
    cluster: member.cluster,
    certificate,
    serverId: member.name,
    isShared: true,
    facts: { member: member.name },
    settingsStore: shareOfficeSettings(member),
    inheritance: settings,
    startBackup: ({ deployment, folder }) =>
      MemberBackup.start(start, member, settings, { deployment, folder }),
    openState: () => member.callReplica(member.name, 'snapshot', new Uint8Array()),
    reachFloor: () => waitForFloor(member.cluster, options),
    startPictures: (pictures) => startPictures(start, member, { ...config.server, pictures }),
    shareNotifications: () => new MemberNotifications(member, settings),
    prepareServer: async (drill) => ({
      listSigners: await startSigners(start, config.server.dataDir, member),
      isSecondSite: await watchForSecondSite(start, member),
      metrics: member.addReplicaMetrics(metrics),
      members: administerMembers(member, settings, {
        mayInvite: config.backup.backupDownloads,
        drill,
        domain: config.domain.domain,
      }),
      ...(config.server.serverUrls.length === 0 && { readServerUrls: followUrls(member) }),
    }),
    reportToMonitors: (server) => reportToMonitors(member, server),
    async announce(server) {
      const directUrl = findDirectUrl(server.url, { ...config.member, ...config.server })
      await start(servingService(member, () => certificate?.ownUrl ?? directUrl))
    },
  }
}
