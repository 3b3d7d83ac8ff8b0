/** The HTTP transports that work on this machine, for tests that name one. Other tests get the one that the server chooses. */
import { chooseCarrier } from '../../server/engine/transport/open-edge.ts'

/** Whether uWebSockets.js has a build for this Node that runs with this C library. */
function isSupported(): boolean {
  const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } }
  const glibcMinor = Number(header.glibcVersionRuntime?.split('.')[1] ?? 0)
  return process.versions.node.startsWith('26.') && glibcMinor >= (process.arch === 'x64' ? 36 : 38)
}

const chosen = chooseCarrier({ carrier: 'auto' })
// Otherwise a broken installation would move every test in CI to the other transport, and nobody would notice.
if ('reason' in chosen && process.env['TEST_REQUIRE_TOOLS'] === '1' && isSupported())
  throw new Error(chosen.reason)

export const hasUws = 'native' in chosen
export const carriers: readonly ('uws' | 'node')[] = hasUws ? ['uws', 'node'] : ['node']

const refuseUws = `const open = process.dlopen
process.dlopen = (module, path, ...rest) => {
  if (/uws[^/]*\\.node$/.test(path)) throw new Error('version GLIBC_2.38 not found')
  return open.call(process, module, path, ...rest)
}`

/** The environment of a process in which no binary of uWebSockets.js loads, as on an old system. */
export const withoutUws: NodeJS.ProcessEnv = {
  NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(refuseUws)}`,
}
