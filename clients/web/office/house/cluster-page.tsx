/** The live picture of the cluster. */
import type { JSX } from 'preact'
import { type ClusterTier, describeCluster } from '../../../../protocol/operating/cluster-picture.ts'
import type { ClusterView } from '../../../../protocol/operating/cluster-view.ts'
import { t } from '../../base/text.ts'
import { PageHead, Panel, useIsOperator } from '../../staff/parts.tsx'
import { MachinesPanel } from './machines.tsx'
import './cluster.css'
import { apiOf } from '../../../core/api/index.ts'
import { useLive } from '../../base/ui/use-live.ts'
import { useLasting } from '../../staff/use-lasting.ts'

export function ClusterPage(): JSX.Element {
  const { data, error, isLive } = useLive((http) => apiOf(http).listServers())
  const isOld = useLasting(data !== undefined && !isLive) || error !== undefined
  return (
    <>
      <PageHead title={t`Cluster`} />
      {isOld && (
        <p class="office-warning" role="alert">
          {t`This view is not current.`} {error ?? t`The server does not respond.`}
        </p>
      )}
      {data?.cluster && <Picture view={data.cluster} isOld={isOld} />}
    </>
  )
}

function Picture({ isOld, view }: { readonly isOld: boolean; readonly view: ClusterView }): JSX.Element {
  const { failovers, headline, summary, tiers } = describeCluster(view, t)
  const isOperator = useIsOperator()
  return (
    <>
      <div class="cluster-verdict" data-status={isOld ? 'unknown' : view.status} role="status">
        <h2>{isOld ? t`The state of the cluster is unknown` : headline}</h2>
        <p>{isOld ? t`Last seen: ${headline}` : summary}</p>
      </div>
      {isOperator && <MachinesPanel isOneProcess={view.isOneProcess === true} />}
      <div class="cluster-picture" data-old={isOld}>
        {tiers.map((tier) => (
          <Tier key={tier.kind} {...tier} />
        ))}
      </div>
      {!view.isOneProcess && (
        <Panel title={t`Recent failovers`}>
          {failovers.length === 0 && <p class="hint">{t`Nothing here yet.`}</p>}
          <ol class="cluster-failovers">
            {failovers.map(({ ago, text }, at) => (
              <li key={`${view.failovers[at]?.at} ${text}`}>
                <span>{ago}</span> {text}
              </li>
            ))}
          </ol>
        </Panel>
      )}
    </>
  )
}

function Tier({ cards, isAtRisk, kind, link, margin, purpose, title }: ClusterTier): JSX.Element {
  return (
    <div class={`cluster-${kind}`}>
      <p class="cluster-link">{link}</p>
      <section class="cluster-tier" aria-label={title}>
        <h3>{title}</h3>
        <p>{purpose}</p>
        <ul>
          {cards.map(({ facts, name, status, tone }) => (
            <li key={name} data-tone={tone}>
              <b>{name}</b>
              <span>{status}</span>
              {facts.map((fact) => (
                <small key={fact}>{fact}</small>
              ))}
            </li>
          ))}
        </ul>
        <p class={isAtRisk ? 'cluster-risk' : undefined}>{margin}</p>
      </section>
    </div>
  )
}
