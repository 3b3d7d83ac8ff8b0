/** Checks for routes that need a numbered feature. In an upgraded deployment, new ones are off until the operator switches them on. */
import { type Cluster, featureNameOf, reads } from '../../../state-cluster/engine.ts'
import { problemAnswer } from '../http/answers.ts'
import type { HttpAnswer } from '../transport/socket.ts'
import { firstGroup } from './revoked.ts'

export async function isFeatureOn(
  cluster: Pick<Cluster, 'groups' | 'read'>,
  name: ReturnType<typeof featureNameOf>,
): Promise<boolean> {
  const { features } = await cluster.read(reads.house, { groupId: firstGroup(cluster) })
  return features.some((feature) => featureNameOf(feature) === name)
}

export const isPeopleOn = (cluster: Cluster): Promise<boolean> => isFeatureOn(cluster, 'people')

export const featureOffAnswer = (name: ReturnType<typeof featureNameOf>): HttpAnswer =>
  problemAnswer('not_found', {
    detail: `this needs the feature "${name}": the operator switches it on with \`martillo house configure --upgrade\``,
  })

export const peopleOffAnswer = (): HttpAnswer => featureOffAnswer('people')
