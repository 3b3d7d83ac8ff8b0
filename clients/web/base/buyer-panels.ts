import { ProblemError } from '../../core/index.ts'

export function ifMissing(error: unknown): undefined {
  if (!(error instanceof ProblemError && error.problem.status === 404)) throw error
}
