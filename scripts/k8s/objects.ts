/**
 * Types and accessors for the parts of Kubernetes objects that the checks in this folder read.
 *
 * `schemas.ts` validates each object first, so these shapes can be relied on. Source: the Kubernetes API,
 * 1.32.
 */

export type Labels = Readonly<Record<string, string>>

export interface K8sObject {
  readonly apiVersion: string
  readonly kind: string
  readonly metadata: {
    readonly name: string
    readonly namespace?: string
    readonly labels?: Labels
    readonly annotations?: Labels
  }
  readonly spec?: unknown
  readonly data?: Labels
}

export interface Probe {
  readonly httpGet?: { readonly path: string; readonly port: string | number }
  readonly initialDelaySeconds?: number
  readonly periodSeconds?: number
  readonly timeoutSeconds?: number
  readonly successThreshold?: number
  readonly failureThreshold?: number
}

export interface EnvVariable {
  readonly name: string
  readonly value?: string
  readonly valueFrom?: {
    readonly fieldRef?: { readonly fieldPath: string }
    readonly secretKeyRef?: { readonly name: string; readonly key: string; readonly optional?: boolean }
    readonly configMapKeyRef?: { readonly name: string; readonly key: string }
  }
}

export interface Container {
  readonly name: string
  readonly image: string
  readonly command?: readonly string[]
  readonly args?: readonly string[]
  readonly env?: readonly EnvVariable[]
  readonly envFrom?: readonly {
    readonly configMapRef?: { readonly name: string }
    readonly secretRef?: { readonly name: string; readonly optional?: boolean }
  }[]
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[]
  readonly lifecycle?: { readonly preStop?: { readonly sleep?: { readonly seconds: number } } }
  readonly startupProbe?: Probe
  readonly livenessProbe?: Probe
  readonly readinessProbe?: Probe
  readonly resources?: { readonly requests?: Labels; readonly limits?: Labels }
  readonly securityContext?: {
    readonly allowPrivilegeEscalation?: boolean
    readonly readOnlyRootFilesystem?: boolean
    readonly capabilities?: { readonly drop?: readonly string[] }
  }
  readonly volumeMounts?: readonly {
    readonly name: string
    readonly mountPath: string
    readonly readOnly?: boolean
  }[]
}

export interface Volume {
  readonly name: string
  readonly secret?: {
    readonly secretName: string
    readonly optional?: boolean
    readonly items?: readonly { readonly key: string; readonly path: string }[]
  }
  readonly configMap?: { readonly name: string }
  readonly persistentVolumeClaim?: { readonly claimName: string }
}

export interface PodSpec {
  readonly serviceAccountName?: string
  readonly automountServiceAccountToken?: boolean
  readonly enableServiceLinks?: boolean
  readonly shareProcessNamespace?: boolean
  readonly terminationGracePeriodSeconds?: number
  readonly securityContext?: {
    readonly runAsNonRoot?: boolean
    readonly runAsUser?: number
    readonly runAsGroup?: number
    readonly seccompProfile?: { readonly type: string }
  }
  readonly initContainers?: readonly Container[]
  readonly containers: readonly Container[]
  readonly volumes?: readonly Volume[]
}

interface PodTemplate {
  readonly metadata?: { readonly labels?: Labels }
  readonly spec: PodSpec
}

/** An object that creates pods, such as a Deployment, StatefulSet or Job. */
export interface Workload {
  /** `StatefulSet/martillo-state`. */
  readonly title: string
  readonly kind: string
  readonly name: string
  readonly labels: Labels
  readonly pod: PodSpec
  readonly replicas: number
  /** How long a new pod is ready before an old one may stop. */
  readonly minReadySeconds: number
  /** The ordinals of a StatefulSet's pods, which are named `NAME-ORDINAL`. */
  readonly ordinals: readonly number[]
  readonly serviceName: string | undefined
  /** Names of its volume claims. */
  readonly claims: readonly string[]
}

interface WorkloadSpec {
  readonly replicas?: number
  readonly minReadySeconds?: number
  readonly ordinals?: { readonly start?: number }
  readonly serviceName?: string
  readonly template: PodTemplate
  readonly jobTemplate?: { readonly spec: { readonly template: PodTemplate } }
  readonly volumeClaimTemplates?: readonly { readonly metadata: { readonly name: string } }[]
}

const kindsWithPods = new Set(['Deployment', 'StatefulSet', 'DaemonSet', 'Job', 'CronJob'])

export function titleOf({ kind, metadata }: K8sObject): string {
  return `${kind}/${metadata.name}`
}

export function workloadsOf(objects: readonly K8sObject[]): readonly Workload[] {
  return objects.flatMap((object) => {
    if (!kindsWithPods.has(object.kind)) return []
    const {
      template: own,
      jobTemplate,
      replicas = 1,
      minReadySeconds = 0,
      ...spec
    } = object.spec as WorkloadSpec
    const template = jobTemplate?.spec.template ?? own
    const first = spec.ordinals?.start ?? 0
    const ordinals =
      object.kind === 'StatefulSet' ? Array.from({ length: replicas }, (_, at) => first + at) : []
    return {
      title: titleOf(object),
      kind: object.kind,
      name: object.metadata.name,
      labels: template.metadata?.labels ?? {},
      pod: template.spec,
      replicas,
      minReadySeconds,
      ordinals,
      serviceName: spec.serviceName,
      claims: (spec.volumeClaimTemplates ?? []).map(({ metadata }) => metadata.name),
    }
  })
}

export interface Selector {
  readonly matchLabels?: Labels
  readonly matchExpressions?: readonly {
    readonly key: string
    readonly operator: string
    readonly values?: readonly string[]
  }[]
}

/** Throws on an operator that no manifest here uses. */
export function selects({ matchLabels = {}, matchExpressions = [] }: Selector, labels: Labels): boolean {
  const isIn = ({ key, operator, values = [] }: (typeof matchExpressions)[number]): boolean => {
    if (operator !== 'In') throw new Error(`the operator ${operator} of a selector is not known here`)
    return values.includes(labels[key] ?? '')
  }
  return (
    Object.entries(matchLabels).every(([key, value]) => labels[key] === value) && matchExpressions.every(isIn)
  )
}

const podNameLabel = 'statefulset.kubernetes.io/pod-name'

/**
 * Whether a Service selects pods of a workload. A selector by pod name may also match a pod that exists only
 * after scaling up.
 */
export function servesPodsOf(selector: Labels, { kind, name, labels }: Workload): boolean {
  const { [podNameLabel]: podName, ...others } = selector
  const isNamed =
    podName === undefined || (kind === 'StatefulSet' && new RegExp(`^${name}-\\d+$`).test(podName))
  return isNamed && selects({ matchLabels: others }, labels)
}
