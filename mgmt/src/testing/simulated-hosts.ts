import { Cluster, type HostAccess } from '../cluster/cluster.schema.ts'
import { TaskAccepted } from '../core/api/common.schema.ts'
import { newId } from '../core/lib/id.ts'
import type { Task } from '../core/tasks/task.schema.ts'
import { type TestApp, type TestAppOptions, testApp } from './app.ts'
import { clusterTools } from './etcd.ts'
import { type ClusterPorts, freeClusterPorts, freePort } from './ports.ts'

/** A whole service that manages one simulated host, in this process. */
export interface SimulatedHost extends TestApp {
  id: string
  address: string
  /** As an administrator, with another token after the host has joined a cluster. */
  api(
    method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE',
    path: string,
    body?: object,
  ): Promise<{ status: number; body: unknown }>
  cluster(): Promise<Cluster>
  /** Resolves when its copy of the store has everything that other hosts have written so far. */
  caughtUp(): Promise<void>
  /** Resolves with the task that a request has started, when that has ended. */
  run(method: 'POST' | 'DELETE', path: string, body?: object): Promise<Task>
}

/** By the HTTPS port of each host. */
const clusterPorts = new Map<number, ClusterPorts>()

/** Starts one on the loopback interface, or again on its former `port`. It is not set up when `isNew`. */
export async function simulatedHost(
  name: string,
  {
    isNew = false,
    seed = 0,
    directory,
    port: formerPort,
    rebootMs,
    prepare,
    features,
  }: { isNew?: boolean; port?: number } & Pick<
    TestAppOptions,
    'seed' | 'directory' | 'rebootMs' | 'prepare' | 'features'
  > = {},
): Promise<SimulatedHost> {
  const port = formerPort ?? (await freePort())
  const ports = clusterPorts.get(port) ?? (await freeClusterPorts())
  clusterPorts.set(port, ports)
  const app = await testApp({
    seed,
    host: name,
    ...(directory && { directory }),
    ...(prepare && { prepare }),
    ...(features && { features }),
    ...(rebootMs && { rebootMs }),
    listen: { port, ports, tools: await clusterTools() },
  })
  if (!isNew && app.deps.setupCode() !== undefined) await app.logIn()
  let authorization = ''
  const api: SimulatedHost['api'] = async (method, path, body) => {
    const response = await app.send(method, `/api/v1${path}`, { authorization, 'if-match': '*' }, body)
    if (response.statusCode === 401) {
      const token = { name: `test-${newId()}`, role: 'administrator' as const, expiresInDays: null }
      authorization = `Bearer ${(await app.deps.tokens.create(token)).secret}`
      return await api(method, path, body)
    }
    return { status: response.statusCode, body: response.body === '' ? undefined : response.json() }
  }
  return {
    ...app,
    api,
    cluster: async () => Cluster.parse(await app.deps.features.cluster.service.get()),
    // Without a condition, etcd would respond without consulting the quorum.
    caughtUp: async () => void (await app.deps.core.store.commit([], [{ key: '/none', revision: 0 }])),
    id: app.deps.core.hostId,
    address: `127.0.0.1:${app.deps.config.listen.port}`,
    async run(method, path, body) {
      const { status, body: started } = await api(method, path, body)
      if (status !== 202) throw new Error(`${method} ${path}: ${status} ${JSON.stringify(started)}`)
      return await app.deps.core.tasks.wait(TaskAccepted.parse(started).taskId)
    },
  }
}

/** The data that an administrator enters to add this host. */
export const accessTo = ({ address, deps }: SimulatedHost): HostAccess => ({
  address,
  code: deps.features.cluster.service.joining.newCode().code,
})
