/**
 * `martillo fix` runs a FIX 4.4 gateway to the exchange.
 *
 * The gateway is an ordinary client: it can connect to any server, and each trader uses its own token.
 * Everything that must not be lost is in the cluster. Its data folder holds the sequence numbers of its
 * sessions.
 *
 * Source: docs/guides/fix.md.
 */
import { join } from 'node:path'
import { nodeTransport } from '../clients/cli/index.ts'
import { Acceptor, fixSection } from '../clients/fix/index.ts'
import { defineRole } from '../deployment/process/role.ts'
import {
  deadlines,
  folderSection,
  healthTokensOf,
  roleSection,
  textOf,
} from '../deployment/process/settings.ts'
import { startServices } from '../lib/runtime/services.ts'
import { openHealth } from './wiring/health.ts'

export const fixRole = defineRole({
  name: 'fix',
  sections: { process: roleSection, folder: folderSection, fix: fixSection },
  logLevel: 'info',
  async start({ config, clock, logger, logs, metrics }) {
    const { fixHost: host, fixPort, fixSessionsMax, fixTlsCertFile, fixTlsKeyFile, houseUrls } = config.fix
    const [first = '', ...others] = houseUrls.map((url) => url.replace(/\/+$/, ''))
    let acceptor: Acceptor | undefined
    const { started, stop } = await startServices({ clock, logger }, async (start) => {
      const health = await start({
        ...deadlines,
        name: 'health',
        start: () =>
          openHealth(config.process, {
            logFolder: logs.folder,
            metrics,
            tokens: () => healthTokensOf(config.process),
            isReady: () => acceptor !== undefined,
            status: () => ({ sessions: acceptor?.sessionCount ?? 0 }),
          }),
        stop: async (health) => health?.close(),
      })
      acceptor = await start({
        ...deadlines,
        name: 'fix',
        start: async () => {
          const tls =
            fixTlsCertFile === undefined || fixTlsKeyFile === undefined
              ? {}
              : { tls: { cert: await textOf(fixTlsCertFile), key: await textOf(fixTlsKeyFile) } }
          return await Acceptor.listen({
            host,
            port: fixPort,
            connectionsMax: fixSessionsMax,
            clock,
            logger,
            transport: nodeTransport,
            ...tls,
            urls: [first, ...others],
            folder: join(config.folder.dataDir, 'fix'),
          })
        },
        stop: (running) => running.close(),
      })
      return { health, port: acceptor.port }
    })
    const { health, port } = started
    return {
      facts: {
        url: `tcp://${host}:${port}`,
        house: houseUrls.join(','),
        ...(health && { healthUrl: health.url }),
      },
      stop,
    }
  },
})
