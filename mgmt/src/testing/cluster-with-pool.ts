import { mkdir, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, vi } from 'vitest'
import type { Vm } from '../model/vms/vm.schema.ts'
import { type TestHost, testCluster } from './cluster.ts'

export const SOON = { timeout: 30_000 }
type Method = 'GET' | 'POST' | 'PATCH' | 'PUT' | 'DELETE'

const poolsOf = ({ deps }: TestHost) => join(deps.config.poolDir, 'pools')

/** Hosts of one cluster with a shared pool, so that VMs can move between them. Requests go to the first one. */
export async function clusterWithPool(
  names: readonly [string, ...string[]],
  options?: Parameters<typeof testCluster>[1],
) {
  const cluster = await testCluster(names, options)
  const [first, ...others] = cluster.hosts
  if (first === undefined) throw new Error('a cluster needs a host')
  const headers = await first.token('administrator')

  const send = async (method: Method, path: string, body?: object, more = {}) => {
    const response = await first.send(method, `/api/v1${path}`, { ...headers, ...more }, body)
    return { status: response.statusCode, etag: String(response.headers.etag), body: response.body && response.json() }
  }
  const vmsOn = async (host: TestHost) => {
    const { items }: { items: Vm[] } = (await host.send('GET', '/api/v1/vms', headers)).json()
    // After a live migration, the target host may still hold the VM for a task of its own.
    expect(items.filter(({ state }) => state.taskId !== null)).toEqual([])
    return items.map(({ name, state }) => `${name} ${state.phase} ${state.power} ${state.hostName}`)
  }
  const haveSameVms = async () => {
    for (const host of others) expect(await vmsOn(host)).toEqual(await vmsOn(first))
  }
  /** Sends the request, and returns its finished task when all hosts know its effects on the VMs. */
  const done = async (path: string, body?: object): Promise<{ resourceId: string; log: string }> => {
    const response = await send('POST', path, body)
    expect([response.status, response.body.message]).toEqual([202, undefined])
    const { taskId, resourceId } = response.body
    const isOver = async () => expect((await send('GET', `/tasks/${taskId}`)).body.status).toMatch(/succeeded|failed/)
    await vi.waitFor(isOver, SOON)
    const task = (await send('GET', `/tasks/${taskId}`)).body
    expect(task.error).toBeNull()
    await vi.waitFor(haveSameVms, SOON)
    return { resourceId, log: task.log.map(({ message }: { message: string }) => message).join('\n') }
  }

  // All hosts see the same files.
  await mkdir(poolsOf(first), { recursive: true })
  for (const host of others) {
    await rm(poolsOf(host), { recursive: true, force: true })
    await symlink(poolsOf(first), poolsOf(host))
  }
  const source = { type: 'nfs', server: 'nas.example', path: '/srv/vms' }
  const { resourceId: poolId } = await done('/pools', { name: 'nas', source })
  for (const host of others) {
    const seen = async () => (await host.send('GET', `/api/v1/pools/${poolId}`, headers)).json().state?.status
    await vi.waitFor(async () => expect(await seen()).toBe('online'), SOON)
  }

  return {
    hosts: cluster.hosts,
    close: cluster.close,
    poolId,
    send,
    done,
    /** Creates a VM with a disk in the pool. */
    vm: async (name: string, more: object = {}): Promise<string> =>
      (await done('/vms', { name, memoryMiB: 256, disks: [{ sizeGiB: 1, poolId }], ...more })).resourceId,
    stateOf: async (vmId: string): Promise<Vm['state']> => (await send('GET', `/vms/${vmId}`)).body.state,
  }
}
