/** Vitest runs this before each end-to-end test file. */
import { afterEach } from 'vitest'
import { screenshotFailure } from './screenshots.ts'

afterEach(async ({ task }) => {
  if (task.result?.state === 'fail') await screenshotFailure(task.name)
})
