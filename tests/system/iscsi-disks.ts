import { afterAll } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { IscsiServer } from '../lib/storage-servers.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME } from './context.ts'
import { blankDisk } from './disks.ts'
import { freePorts, machineDirectory } from './machine.ts'
import { isJoinedIscsiDisk } from './pool-requests.ts'
import { BUSY_MS, type ThreeHosts } from './three-hosts.ts'

const CHAP = { user: 'cluster', password: 'secret-of-all' }
/** Each request takes time from the hosts. */
const soon = { deadlineMs: BUSY_MS, everyMs: 4_000 }

/**
 * Returns a function that connects all hosts to a new, blank iSCSI disk, and resolves with its id. Disks are told apart
 * by their sizes. Their servers stop with the calling suite.
 */
export function iscsiDisks(hosts: ThreeHosts) {
  const servers: IscsiServer[] = []
  afterAll(() => Promise.all(servers.map(server => server.stop())))

  return async (name: string, sizeMiB: number): Promise<string> => {
    const [directory, [port]] = [await machineDirectory(`iscsi-${name}`), await freePorts()]
    const target = { name: `iqn.2026-12.example:${name}`, serial: name, number: servers.length + 1, ...CHAP }
    servers.push(await IscsiServer.start(directory, port, await blankDisk(directory, sizeMiB), target))

    const body = { target: target.name, portals: [`10.0.2.2:${port}`], chap: CHAP }
    // A busy emulated host drops requests.
    const connect = () => hosts.api.post<{ taskId: string }>('/api/v1/cluster/iscsi/targets', body)
    await hosts.longTaskDone(await until('the target is accepted', connect, soon), BUSY_MS)

    const find = async () => {
      const { id } = await hosts.named<Host>('hosts', HOST_NAME)
      const disks = await hosts.list<HostDisk>(`hosts/${id}/disks`)
      return disks.find(disk => isJoinedIscsiDisk(disk) && disk.sizeBytes === sizeMiB * 2 ** 20)
    }
    return (await until('the disk is there', find, soon)).id
  }
}
