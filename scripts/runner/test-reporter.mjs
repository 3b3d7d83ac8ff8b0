/** A Vitest reporter that prints each failure as it happens, and writes the results for test.mjs to TEST_REPORT_FILE. */
import { appendFileSync, writeFileSync } from 'node:fs'

/** The name of a test, and the first lines of its error. */
function describe(file, name, error) {
  const text = error === undefined ? [] : [error.stack ?? error.message, error.diff ?? []].flat()
  const lines = text.flatMap((part) => String(part).split('\n').slice(0, 20))
  return [`${file}: ${name}`, ...lines.map((line) => `    ${line.slice(0, 500)}`)].join('\n')
}

export default class Reporter {
  #report = { passed: 0, failures: [], skipped: [], durations: [], orphansCpuMs: 0 }

  #fail(file, name, error) {
    const text = describe(file, name, error)
    this.#report.failures.push(text)
    console.log(`FAILED ${text}`)
  }

  onTestCaseResult(test) {
    const { errors, state } = test.result()
    if (state === 'failed') this.#fail(test.module.relativeModuleId, test.fullName, errors[0])
  }

  onTestModuleEnd(module) {
    const file = module.relativeModuleId
    for (const suite of [module, ...module.children.allSuites()])
      for (const error of suite.errors()) this.#fail(file, suite.fullName ?? 'the file as a whole', error)
    for (const test of module.children.allTests()) {
      const { state } = test.result()
      if (state === 'passed') this.#report.passed++
      else if (state !== 'failed') this.#report.skipped.push(describe(file, test.fullName))
    }
    const { collectDuration, duration } = module.diagnostic()
    const ms = collectDuration + duration
    const { cpuMs = 0, orphansCpuMs = 0 } = module.meta()
    this.#report.orphansCpuMs += orphansCpuMs
    this.#report.durations.push({ name: file, ms, cpuMs })
    if (process.env.TEST_DURATIONS_FILE)
      appendFileSync(
        process.env.TEST_DURATIONS_FILE,
        `${(ms / 1000).toFixed(1)}\t${(cpuMs / 1000).toFixed(1)}\t${file}\n`,
      )
  }

  onTestRunEnd(_modules, unhandledErrors) {
    for (const error of unhandledErrors)
      this.#fail(error.VITEST_TEST_PATH ?? 'Vitest', 'unhandled error', error)
    writeFileSync(process.env.TEST_REPORT_FILE, JSON.stringify(this.#report))
  }
}
