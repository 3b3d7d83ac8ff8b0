/** Loads the code for networks that block WebSockets, which few readers need. */
import { callRoute } from '../../core/api/call.ts'
import { HouseHttp, type Transport } from '../../core/index.ts'
import { platform } from '../../core/platform.ts'

export async function loadFallback(url: string): Promise<Transport> {
  // The response tells a blocked socket from a dead server.
  await callRoute(new HouseHttp({ ...platform, url, repeatsMax: 0 }), 'GET /readyz', {})
  const { createPollingTransport } = await import('../../core/polling/polling.ts')
  return createPollingTransport(platform, url)
}
