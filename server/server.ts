/** Starts a server: the engine, with the office plugged in. */
import type { OperationId } from '../protocol/operations/index.ts'
import type { TopicKind } from '../protocol/socket/topics.ts'
import { refuseWhileReplaced } from './engine/deployment/replaced.ts'
import type { HandledBy, ServedBy } from './engine/feature.ts'
import type { engineFeatures } from './engine/features.ts'
import { startEngine } from './engine/server.ts'
import type { EngineOptions, RunningEngine } from './engine/server-options.ts'
import { type OfficeControls, type OfficeOptions, type officeFeatures, openOffice } from './office/index.ts'

export type ServerOptions = EngineOptions & OfficeOptions
export type RunningServer = RunningEngine & OfficeControls

type Unhandled = Exclude<OperationId, HandledBy<typeof engineFeatures> | HandledBy<typeof officeFeatures>>
// An operation without a handler is a compile error here.
void ({} satisfies Record<Unhandled, 'has no handler'>)

type Unserved = Exclude<TopicKind, ServedBy<typeof engineFeatures> | ServedBy<typeof officeFeatures>>
// So is a topic without a source.
void ({} satisfies Record<Unserved, 'has no source'>)

/** Rejects as `startEngine` does, and then leaves nothing running. */
export async function startServer(given: ServerOptions): Promise<RunningServer> {
  const { cluster, drill } = given
  const options = drill === undefined ? given : { ...given, cluster: refuseWhileReplaced(cluster, drill) }
  const { engine, office } = await startEngine(options, (parts) => openOffice(parts, options))
  return {
    ...engine,
    checkReadiness: office.checkReadiness,
    changeMail: office.changeMail,
    changeTexts: office.changeTexts,
    changeCards: office.changeCards,
    changeRegistration: office.changeRegistration,
  }
}
