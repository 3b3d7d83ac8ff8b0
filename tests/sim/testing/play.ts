/** Runs one simulation inside a test. An unhandled rejection ends the run, as it does on the command line. */
import { type RunRequest, type RunResult, run } from '../run.ts'
import { settlePromises } from '../settle-promises.ts'

// The test needs the copy that Node loads of everything that uses or wraps these classes.
export { ClosingNight, parseTime } from '../closing-night.ts'
export { plantNamed, plants } from '../planted.ts'

export async function play(request: Omit<RunRequest, 'settlePromises'>): Promise<RunResult> {
  let fail: (error: unknown) => void = () => undefined
  const onRejection = (error: unknown): void => fail(error)
  process.on('unhandledRejection', onRejection)
  try {
    return await run({
      ...request,
      settlePromises,
      onFail: (given) => {
        fail = given
      },
    })
  } finally {
    process.off('unhandledRejection', onRejection)
  }
}

/** Returns the command that reproduces a run. */
export const again = ({ seed, minutes }: { seed: number; minutes: number }): string =>
  `npm run --silent sim -- --seed ${seed} --minutes ${minutes}`
