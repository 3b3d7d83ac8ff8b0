/** Runs stripe-mock, Stripe's own validator of requests, on loopback. */
import { spawn } from 'node:child_process'
import { freePort, hasTool, until } from '../processes.ts'

export const hasStripeMock = (): boolean => hasTool('stripe-mock', 'stripe-mock', ['-version'])
export const noStripeMock = 'stripe-mock is not installed (go install github.com/stripe/stripe-mock@v0.208.0)'

export async function startStripeMock(): Promise<{ readonly url: string; close(): void }> {
  const address = `127.0.0.1:${await freePort()}`
  const child = spawn('stripe-mock', ['-http-addr', address], { stdio: 'ignore' })
  const close = (): void => void child.kill('SIGKILL')
  process.once('exit', close)
  const url = `http://${address}`
  await until('stripe-mock listens', () =>
    fetch(url).then(
      () => true,
      () => false,
    ),
  )
  return { url, close }
}
