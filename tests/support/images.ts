/** Builds the Dockerfile's images for a test, with podman. */
import { onTestFinished } from 'vitest'
import { buildImage, prepareStandInBase } from '../../scripts/containers/images.ts'
import { tryPodman } from '../../scripts/containers/podman.ts'
import { userEnv } from './package.ts'
import { hasTool } from './processes.ts'

/** An image that podman can pull, such as `node:26-trixie-slim`. Without it, the base is assembled here, which needs root. */
const givenBase = process.env['TEST_BASE_IMAGE']

export const canBuildImages = (): boolean =>
  hasTool('podman', 'podman', ['--version']) &&
  (givenBase !== undefined ||
    hasTool('TEST_BASE_IMAGE, or root and debootstrap', 'sh', [
      '-c',
      'test "$(id -u)" = 0 && debootstrap --version',
    ]))

/** Builds a target of the Dockerfile, and returns the name of the image, which is removed when the test ends. */
export async function imageForTest(target: 'house' | 'queue'): Promise<string> {
  const tag = `localhost/martillo-${target}:test-${process.pid}`
  onTestFinished(async () => void (await tryPodman('rmi', '--force', tag)))
  const base = givenBase ?? (await prepareStandInBase(userEnv))
  // Cached layers would leave gigabytes behind, and could hide a command that no longer works.
  await buildImage(tag, base, '--target', target, '--layers=false')
  return tag
}
