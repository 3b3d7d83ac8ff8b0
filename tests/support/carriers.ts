/** The HTTP transports that work on this machine, for tests that name one. Other tests get the one that the server chooses. */
import { chooseCarrier } from '../../server/engine/transport/open-edge.ts'

/** Whether uWebSockets.js has a build for this Node that runs with this C library. */
function isSupported(): boolean {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } }
  const glibcMinor = Number(header.glibcVersionRuntime?.split('.')[1] ?? 0)
  const nodeMajor = Number.parseInt(process.versions.node, 10)
  return [24, 26].includes(nodeMajor) ? glibcMinor >= 38 : [20, 22].includes(nodeMajor) && glibcMinor > 0
}

const chosen = await chooseCarrier({ carrier: 'auto' })
// Otherwise a broken installation would move every test in CI to the other transport, and nobody would notice.
if ('reason' in chosen && process.env['TEST_REQUIRE_TOOLS'] === '1' && isSupported())
  throw new Error(chosen.reason)

export const hasUws = 'native' in chosen
export const carriers: readonly ('uws' | 'node')[] = hasUws ? ['uws', 'node'] : ['node']
