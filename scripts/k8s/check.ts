/**
 * All rules for the objects of one overlay.
 *
 * Invariant: objects that pass are valid for an API server, refer to what is there, and give every role what it needs to start,
 * to be found, and to stop in order. Whether a cluster has room for them is left to it. Source: docs/operating/running.md.
 */
import { networkFaults } from './network.ts'
import { type K8sObject, workloadsOf } from './objects.ts'
import { budgetFaults, podFaults, timeFaults } from './pods.ts'
import { referenceFaults } from './references.ts'
import { schemaFaults } from './schemas.ts'
import { processesOf, settingFaults } from './settings.ts'

/** One line for each fault. `isByDigest`: images must be named by their digest. */
export async function faultsOf(
  objects: readonly K8sObject[],
  isByDigest = false,
): Promise<readonly string[]> {
  // Further rules read fields that a schema has checked.
  const ofSchema = objects.flatMap(schemaFaults)
  if (ofSchema.length > 0) return ofSchema
  const workloads = workloadsOf(objects)
  const processes = await processesOf(workloads, objects)
  const all = [
    ...referenceFaults(objects),
    ...workloads.flatMap((workload) => podFaults(workload, isByDigest)),
    ...processes.flatMap((process) => settingFaults(process, objects)),
    ...processes.flatMap(timeFaults),
    ...objects.flatMap((object) => budgetFaults(object, workloads)),
    ...networkFaults(processes, workloads, objects),
  ]
  return [...new Set(all)]
}
