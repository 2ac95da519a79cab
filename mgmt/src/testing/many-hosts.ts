import '../host/overview/host.kind.ts'
import '../model/vms/vm.kind.ts'
import { Readable } from 'node:stream'
import type { Members } from '../cluster/membership/members.ts'
import type { PeerClient } from '../cluster/peers/client.ts'
import { newId } from '../core/lib/id.ts'
import type { Vm } from '../model/vms/vm.schema.ts'

export const runningVm = (index: number, hostId: string): Vm => {
  const [id, at] = [newId(), '2026-12-21T10:00:00.000Z']
  const disks = [{ id: newId(), volumeId: newId(), bus: 'virtio' as const }]
  const nics = [{ id: newId(), networkId: newId(), mac: '52:54:00:12:34:56', model: 'virtio' as const }]
  return {
    id,
    name: `web-${index}`,
    createdAt: at,
    updatedAt: at,
    config: {
      description: `Number ${index}`,
      guestType: 'linux',
      cpus: 2,
      memoryMiB: 2048,
      firmware: 'uefi',
      tags: [],
      hardwareVirtualisation: true,
      autostart: true,
      bootOrder: ['disk'],
      cdromImageId: null,
      disks,
      nics,
    },
    state: {
      power: 'running',
      phase: 'ready',
      hostId,
      hostName: hostId,
      startedAt: at,
      cpuPercent: 12.3,
      taskId: null,
      memoryUsedMiB: 1024,
      addresses: ['192.0.2.7'],
      problem: null,
      restartRequired: false,
      pending: [],
    },
  }
}

/** Members of a large cluster that respond at once, without sockets. */
export function manyHosts(count: number, vms: number) {
  const hosts = Array.from({ length: count }, () => ({ id: newId(), vms: [] as Vm[] }))
  for (let index = 0; index < vms; index++) {
    const host = hosts[index % count]
    host?.vms.push(runningVm(index, host.id))
  }
  let requests = 0
  const request = async (hostId: string, { path }: { path: string }) => {
    requests += 1
    const items = path.includes('/vms') ? hosts.find(({ id }) => id === hostId)?.vms : []
    const body = path.endsWith('/events') ? new Readable({ read() {} }) : Readable.from([JSON.stringify({ items })])
    return Object.assign(body, { statusCode: 200 })
  }
  const contacts = { of: () => ({ responds: true, since: null }), onChange: () => () => {}, lost: () => {} }
  return {
    requests: () => requests,
    // Only the parts that the views use.
    peers: { request, contacts } as unknown as PeerClient,
    members: { all: () => hosts, get: (id: string) => hosts.find(host => host.id === id) } as unknown as Members,
  }
}
