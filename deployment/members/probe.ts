/** Looks for running members from a data folder that is about to go on without them. */
import { isKeyRefusal } from '../../lib/wire/psk.ts'
import { CallClient, encodeJson, readBody } from './calls.ts'
import { type MemberFile, nameMember } from './member-file.ts'
import { MemberNetwork } from './network.ts'

const probeTimeoutMs = 3_000

/** The names of the members that respond at their known addresses. The folder's own is among them if it is a copy. */
export async function listRunning(file: MemberFile): Promise<string[]> {
  const network = new MemberNetwork({ run: 'probe', readFile: () => file, localAddress: '' })
  const client = new CallClient()
  const probes = file.members.map(async ({ address, nodeId }) => {
    const signal = AbortSignal.timeout(probeTimeoutMs)
    try {
      await readBody(
        await client.call(network.route({ nodeId, address }), 'identify', encodeJson({}), signal),
      )
      return [nameMember(nodeId)]
    } catch (error) {
      // Members that have removed this one are running too, and so are those with a newer key than this folder's.
      const { cause, code } = Object(error)
      const isRunning = code === 'member_removed' || (nodeId !== file.nodeId && isKeyRefusal(cause))
      return isRunning ? [nameMember(nodeId)] : []
    }
  })
  const running = await Promise.all(probes)
  client.destroy()
  return running.flat()
}
