import type { IncomingMessage } from 'node:http'
import { ErrorBody } from '../../core/api/error-body.ts'
import { ApiError, type ErrorCode } from '../../core/api/errors.ts'
import type { Task } from '../../core/tasks/task.schema.ts'
import type { FeatureContext, Ports } from '../../feature.ts'
import { whyStay } from './rolling.checks.rules.ts'
import { InterruptedError, type OwnHost } from './rolling.turn.ts'

const codeOf = (code: string): ErrorCode => ErrorBody.shape.code.safeParse(code).data ?? 'internal'

/** This host, through its other features. */
export function ownHost({ core, health }: FeatureContext, ports: Ports): OwnHost {
  const id = core.hostId
  const done = async (started: Promise<Task>) => {
    const { status, error, title } = await core.tasks.wait((await started).id)
    if (status === 'succeeded') return
    if (error?.code === 'interrupted') throw new InterruptedError()
    if (error === null) throw new ApiError('illegal_state', `The task "${title}" was cancelled.`)
    throw new ApiError(codeOf(error.code), error.message)
  }
  const problem = async () => {
    const { checks } = await health()
    const failing = Object.entries(checks).flatMap(([name, reason]) => (reason === null ? [] : `${name}: ${reason}`))
    if (failing.length > 0) return `It is not healthy: ${failing.join(', ')}.`
    if (ports.hosts.get(id).host.state.status !== 'online') return 'It is not online yet.'
    const { running, isOnTrial } = await ports.updates.get(id)
    if (isOnTrial) return `Version ${running} has not passed its health check yet.`
    const [missing] = whyStay(await ports.cluster.get(), id)
    if (missing !== undefined) return missing
    return (await ports.cluster.takesPart()) ? undefined : 'It is not in sync with the cluster yet.'
  }
  return {
    id,
    async now() {
      const { running, next, last } = await ports.updates.get(id)
      const rolledBack = last?.outcome === 'failed' ? { version: last.to, reason: last.reason ?? '' } : undefined
      const bootId = await ports.updates.bootId(id)
      return { bootId, version: running, nextVersion: next, rolledBack, maintenance: ports.maintenance.stateOf(id) }
    },
    async problem() {
      const text = await problem()
      if (text !== undefined) return { text, isSlow: false }
      const [incomplete] = (await ports.storage.copies()).obstacles
      return incomplete === undefined ? undefined : { text: incomplete.message, isSlow: true }
    },
    hasStarted: async () => (await health()).checks.services === null,
    async install(version, sourceId, requestor) {
      const by = { name: requestor }
      if ((await ports.updates.get(id)).staged?.version !== version) {
        const from = async (signal: AbortSignal): Promise<IncomingMessage> => {
          const path = `/api/v1/hosts/${sourceId}/update/bundle/content`
          const response = await ports.peers.request(sourceId, { path, signal })
          if (response.statusCode === 200) return response
          response.resume()
          const name = ports.peers.hostName(sourceId)
          throw new ApiError('illegal_state', `The update is no longer on ${name}. Upload it there again.`)
        }
        await done(ports.updates.copy(id, from, by))
      }
      await done(ports.updates.install(id, false, by))
    },
    enterMaintenance: ({ moveVms, shutdownVmIds, force, requestor }) =>
      done(ports.maintenance.enter(id, { name: requestor }, { moveVms, shutdownVmIds, force })),
    exitMaintenance: requestor => done(ports.maintenance.exit(id, { name: requestor })),
    setPlannedDowntime: isAbsent => ports.storage.setPlannedDowntime(isAbsent),
    reboot: requestor => done(ports.hosts.act(id, 'reboot', ports.hosts.hostName(id), { name: requestor })),
  }
}
