/**
 * Benchmark: the memory per socket of a server with ten thousand idle anonymous clients. Garbage and mapped
 * files do not count. Needs a build.
 */
import { LoadedHouse } from './load/house.ts'

const socketCounts = [2_500, 5_000, 7_500, 10_000]
const restMs = 3_000
/**
 * Keeps the heap tight. Otherwise V8 resizes it by tens of megabytes, which is more than all the sockets use.
 */
const withoutGarbage =
  '--max-semi-space-size=1 --expose-gc --import=data:text/javascript,setInterval(gc,1000).unref()'

export interface SocketFigures {
  readonly bytesPerSocket: number
  /** The extra memory at each number of sockets. */
  readonly samples: readonly { readonly sockets: number; readonly moreBytes: number }[]
}

export async function sockets(): Promise<SocketFigures> {
  const house = await LoadedHouse.open('one process', 0, { env: { NODE_OPTIONS: withoutGarbage } })
  const rest = () => new Promise((resolve) => setTimeout(resolve, restMs))
  try {
    await rest()
    const before = house.ownBytes ?? 0
    const samples: { sockets: number; moreBytes: number }[] = []
    for (const sockets of socketCounts) {
      await house.connect(sockets)
      await rest()
      samples.push({ sockets, moreBytes: (house.ownBytes ?? 0) - before })
    }
    const { sockets, moreBytes } = samples.at(-1) as (typeof samples)[number]
    const bytesPerSocket = Math.round(moreBytes / sockets)
    return { bytesPerSocket, samples }
  } finally {
    await house.close()
  }
}
