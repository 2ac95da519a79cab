import type { FeatureContext } from '../../feature.ts'
import type { StandbyContext } from '../standby/standby.context.ts'
import { createReplicationEngine } from './engine/index.ts'
import { CYCLE_TIMEOUT_MS, RUN_CYCLE } from './protocol.rules.ts'
import type { ReplicaPort } from './replication.port.ts'
import { replicationRoutes } from './replication.routes.ts'
import { createReplicationService } from './replication.service.ts'
import { progressStore } from './replication.store.ts'
import { createScheduler } from './source/scheduler.ts'
import { type AttachmentParts, serveAttachments } from './target/attachment.ts'
import { recoveryPoints } from './target/points.ts'
import { createReceiver } from './target/receiver.ts'
import { replicaStates } from './target/replica-state.ts'

/** Replication: keeps a standby VM on another host or site within seconds of its source. */
export function replicationFeature(feature: FeatureContext, shared: StandbyContext, parts: AttachmentParts) {
  const { core, ports } = shared
  const engine = createReplicationEngine(feature, ports.storage)
  const context = { ...shared, engine, progress: progressStore(core) }
  const scheduler = createScheduler(context)
  const service = createReplicationService(context, scheduler)
  const states = replicaStates(context)
  const receiver = createReceiver(context, states)
  const abandonment = serveAttachments(context, states, parts)

  const replicas: ReplicaPort = {
    points: recoveryPoints(context, states),
    reconfigure: receiver.reconfigure,
    settle: states.settle,
    discard: id => engine.remove(id),
    async seal(standby) {
      // The review waits for the lock, and then lifts the seal or deletes the logs.
      receiver.review(standby.id)
      await states.seal(standby)
    },
    async requestCycle({ id, config }, signal) {
      using _expected = receiver.expect(id)
      await ports.sites.call(
        config.replication?.siteId ?? null,
        RUN_CYCLE,
        { id },
        { signal, timeoutMs: CYCLE_TIMEOUT_MS },
      )
    },
  }
  return {
    service,
    replicas,
    routes: [replicationRoutes(service)],
    background: {
      'replication engine': { start: async () => {}, close: () => engine.close() },
      replicas: receiver,
      'abandoned replicas': abandonment,
      replications: scheduler,
    },
  }
}
