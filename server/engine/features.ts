/** The engine's own topics and HTTP operations: auctions and bids, the exchange, streams, the ledger, tokens and the deployment. */

import { backendRules } from './access/backend-rules.ts'
import { createEnginePolicy } from './access/rules.ts'
import { tokenHandlers } from './access/token-routes.ts'
import { bidHandlers } from './auctions/bid-routes.ts'
import { editHandlers } from './auctions/edit-routes.ts'
import { auctionHandlers, lotHandlers } from './auctions/routes.ts'
import { boardHandlers } from './board/routes.ts'
import { backupHandlers } from './deployment/backup-routes.ts'
import { incidentHandlers } from './deployment/incident-routes.ts'
import { memberHandlers } from './deployment/member-routes.ts'
import { houseHandlers, processHandlers } from './deployment/routes.ts'
import { exchangeHandlers } from './exchange/routes.ts'
import type { Engine, EngineWithOffice, Feature } from './feature.ts'
import { ledgerHandlers } from './ledger/routes.ts'
import { streamHandlers } from './streams/routes.ts'
import { engineTopics } from './topics/engine-topics.ts'

export const engineFeatures = [
  {
    routes: [
      processHandlers,
      houseHandlers,
      auctionHandlers,
      lotHandlers,
      editHandlers,
      bidHandlers,
      () => boardHandlers,
      exchangeHandlers,
      () => streamHandlers,
      (engine: EngineWithOffice) => ledgerHandlers(engine, engine.prover),
      backupHandlers,
      memberHandlers,
      incidentHandlers,
    ],
    policy: ({ clientLimits, tokens }: Engine) => createEnginePolicy(clientLimits, tokens),
    topics: engineTopics,
  },
  { routes: [tokenHandlers], policy: () => ({ rules: backendRules }) },
] as const satisfies readonly Feature<EngineWithOffice>[]
