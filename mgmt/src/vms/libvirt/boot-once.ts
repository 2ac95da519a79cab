import { ApiError } from '../../core/api/errors.ts'
import type { Virsh } from '../../system/libvirt/virsh.ts'
import { monitor } from '../../system/libvirt/virsh-monitor.ts'
import { bootDeviceIn, withBootMenu } from '../domain-xml/boot-once.ts'
import type { BootSource } from '../power/boot-once.schema.ts'
import { asApiError } from './messages.ts'
import { startDomain } from './start.ts'

/** libvirt's boot order begins at 1. */
const FIRST = 0

/** QEMU gives the firmware a copy of the order at each reset, so the device can return to its place right after one. */
async function putFirstOnce(virsh: Virsh, id: string, type: 'cdrom' | 'network'): Promise<void> {
  const device = bootDeviceIn(await virsh.dumpXml(id, 'live'), type)
  if (device === undefined) throw new ApiError('illegal_state', 'The VM has no such device to boot from.')
  const path = `/machine/peripheral/${device.alias}`
  const setIndex = (value: number) => monitor(virsh, id, 'qom-set', { path, property: 'bootindex', value })
  await setIndex(FIRST)
  await virsh.reset(id)
  await setIndex(device.index)
}

async function start(virsh: Virsh, id: string, source: BootSource): Promise<void> {
  if (source === 'menu') return await startDomain(virsh, id, withBootMenu)
  // Once SeaBIOS has run, it follows a reset with another one, which would get the usual order again.
  await startDomain(virsh, id, undefined, { paused: true })
  try {
    await putFirstOnce(virsh, id, source)
    await virsh.resume(id)
  } catch (error) {
    await virsh.destroy(id)
    throw error
  }
}

export const libvirtBootOnce = (virsh: Virsh) => (id: string, source: BootSource) =>
  start(virsh, id, source).catch(error => Promise.reject(asApiError(error)))
