import { expect, test, vi } from 'vitest'
import { Checkpointing, type CheckpointingOptions } from './checkpointing.ts'

test('a checkpoint that is wanted before the start waits for the clean-up after a crash, which runs once', async () => {
  const cleanUp = Promise.withResolvers<void>()
  const applied = {
    unsavedCount: 0,
    bytesSinceCheckpoint: 0,
    checkpointer: { resume: vi.fn(() => cleanUp.promise) },
    gatherAhead: vi.fn(() => false),
  }
  const done = vi.fn()
  const options = { applied: () => applied, settings: {}, again: vi.fn(), done }
  const checkpointing = new Checkpointing(options as unknown as CheckpointingOptions)

  checkpointing.want()
  checkpointing.look(0)
  checkpointing.finish()
  expect(applied.checkpointer.resume).toHaveBeenCalledOnce()
  expect(applied.gatherAhead).not.toHaveBeenCalled()

  cleanUp.resolve()
  await expect.poll(() => done.mock.calls).toHaveLength(1)
  checkpointing.look(1)
  expect(applied.gatherAhead).toHaveBeenCalledOnce()
})
