import { copyFileSync, mkdtempSync, rmSync, truncateSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { GUESTS } from '../../lib/paths.ts'
import type { PeerVm, VspherePeer } from '../../lib/vsphere/peer.ts'

export const MIB = 1024 ** 2
const NOTE_OFFSET = 512 * MIB

export const addressOf = (number: number) => `10.0.2.${number}`
export const macOf = (number: number) => `00:50:56:00:00:${number}`

/** A running Linux VM in VMware, with a static address that ends in `number`, and a second disk. */
export async function addGuest(peer: VspherePeer, name: string, number: number, dataBytes = 8 * MIB): Promise<PeerVm> {
  const directory = mkdtempSync(join(tmpdir(), 'lqx-guest-'))
  const image = join(directory, 'disk.raw')
  copyFileSync(GUESTS.iso, image)
  truncateSync(image, NOTE_OFFSET + MIB)
  const cidr = `${addressOf(number)}/24`
  const vm = await peer
    .addVm({ name, disks: [image, dataBytes], mac: macOf(number), addresses: [cidr], spec: { memoryMB: 128 } })
    .finally(() => rmSync(directory, { recursive: true }))
  vm.disks[0]?.write(NOTE_OFFSET, Buffer.from(`ens192 ${cidr}`))
  return vm
}
