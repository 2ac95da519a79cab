import type { HostDisk } from '../../mgmt/src/storage/disks/disk.schema.ts'
import { KernelHost } from '../kernel/lab/kernel-host.ts'
import { until } from '../lib/wait.ts'
import type { StageContext } from './context.ts'
import { blankDisk } from './disks.ts'
import { emulated } from './emulated-machine.ts'
import { machineDirectory } from './machine.ts'
import { SOCKET } from './saved-host.ts'

async function plugIntoEmulator(context: StageContext, name: string, sizeMiB: number, beside: string | undefined) {
  const { appliance } = emulated(context.machine)
  const filename = await blankDisk(await machineDirectory(name), sizeMiB)
  const file = { driver: 'file', filename, discard: 'unmap' }
  await appliance.monitor('blockdev-add', { driver: 'raw', 'node-name': name, file })
  // QEMU crashes when LVM discards blocks of a USB disk.
  if (beside === undefined)
    await appliance.monitor('device_add', { driver: 'virtio-scsi-pci', id: `${name}-bus`, bus: SOCKET })
  const device = { driver: 'scsi-hd', id: name, bus: `${beside ?? name}-bus.0`, drive: name, serial: name }
  await appliance.monitor('device_add', device)
}

/**
 * Plugs a blank disk into a running machine, or another one `beside` it: an emulated machine has one free slot. Its name
 * is its serial number too; returns it as the API lists it.
 */
export async function plugDisk(
  context: StageContext,
  name: string,
  sizeMiB: number,
  { beside }: { beside?: string } = {},
): Promise<HostDisk> {
  const { machine } = context
  await (machine instanceof KernelHost
    ? machine.plugDisk(name, sizeMiB)
    : plugIntoEmulator(context, name, sizeMiB, beside))
  const { items: hosts } = await context.api.get<{ items: { id: string }[] }>('/api/v1/hosts')
  const path = `/api/v1/hosts/${hosts[0]?.id}/disks`
  const find = async () =>
    (await context.api.get<{ items: HostDisk[] }>(path)).items.find(({ serial }) => serial === name)
  return await until('the disk is there', find, { deadlineMs: 60_000 })
}

export async function unplugDisk({ machine }: StageContext, name: string): Promise<void> {
  if (machine instanceof KernelHost) await machine.pullDisk(name)
  else await emulated(machine).appliance.monitor('device_del', { id: name })
}
