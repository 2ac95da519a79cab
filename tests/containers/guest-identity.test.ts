import { readFileSync } from 'node:fs'
import { expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { disk, drive, file, item, ovf, setting } from '../../mgmt/src/testing/ovf.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { lqxVariables, Workstation } from '../lib/workstation.ts'
import type { StageContext } from '../system/context.ts'
import { agentResponds, runInGuest } from '../system/guest-agent.ts'
import { onContainer } from './lab/suite.ts'

const MACS = ['00:50:56:00:00:71', '00:50:56:00:00:72'] as const
const DISK_UUID = '6000C29a-1b2c-3d4e-5f60-718293a4b5c6'
const SERIAL = '6000c29a1b2c3d4e5f60718293a4b5c6'

const withSetting = (device: string, key: string, value: string) =>
  device.replace('</Item>', `${setting(key, value)}</Item>`)
const adapter = (id: number, mac: string, slot: string) =>
  withSetting(
    item(10, id, { Address: mac, Connection: 'VM Network', ResourceSubType: 'VmxNet3' }),
    'slotInfo.pciSlotNumber',
    slot,
  )

const DESCRIPTOR = ovf({
  files: [file('f1', 'system.qcow2')],
  disks: [disk('d1', 'ovf:fileRef="f1"', 0), disk('d2')],
  size: [item(3, 1, { VirtualQuantity: 1 }), item(4, 2, { VirtualQuantity: 384 })],
  items: [
    drive('d1', 10),
    withSetting(drive('d2', 11), 'backing.uuid', DISK_UUID),
    adapter(20, MACS[0], '192'),
    adapter(21, MACS[1], '1184'),
    setting('uuid', '421f245c-7fa8-60fa-6af6-a46351ced071'),
  ],
})

/** Debian with udev, which is what names the interfaces. */
function guestIdentity(context: StageContext): void {
  let vm: Vm
  const inGuest = (command: string) => runInGuest(context, vm.id, command)
  const interfaces = async () => (await inGuest('cd /sys/class/net && echo e*')).split(' ')
  const change = async (method: 'POST' | 'DELETE', path: string, body?: object) => {
    const response = await context.api.call<{ taskId: string }>(method, `/api/v1/vms/${vm.id}/${path}`, {
      body,
      headers: { 'if-match': '*' },
    })
    expect(response.status, JSON.stringify(response.body)).toBeLessThan(300)
    return response.body
  }
  const post = async (path: string, body?: object) => {
    const accepted = await change('POST', path, body)
    await taskDone(context.api, accepted, context.taskMs)
  }

  it('an imported guest has its interface names, MAC addresses, UUID and serial numbers', {
    timeout: 1_500_000,
  }, async () => {
    using user = new Workstation()
    user.write('vm.ovf', DESCRIPTOR)
    user.write('system.qcow2', readFileSync(GUESTS.cloud))
    await user.installFrom(context.api)
    const options = `--networks '{"VM Network": "nat"}' --keep-mac-addresses --keep-bios-uuid --start`
    await user.run(
      `tar -cf vm.ova vm.ovf system.qcow2 && lqx vm import vm.ova ${options}`,
      await lqxVariables(context.api),
    )
    vm = await context.vm('vm')
    expect(vm.config).toMatchObject({
      disks: [{ bus: 'virtio' }, { serial: SERIAL }],
      nics: [{ pciSlot: 192 }, { pciSlot: 161 }],
    })

    await agentResponds(context, vm.id)
    await expect.poll(interfaces).toEqual(['ens161', 'ens192'])
    // The guest is still booting, and may be too busy for its agent.
    const files = 'class/net/ens192/address class/net/ens161/address class/dmi/id/product_uuid block/vda/serial'
    const seen = async () => (await inGuest(`cd /sys && cat ${files}`)).split('\n')
    await expect.poll(seen).toEqual([...MACS, '5c241f42-a87f-fa60-6af6-a46351ced071', vm.config.disks[0]?.serial])
    await expect.poll(() => inGuest('cat /sys/bus/scsi/devices/*/vpd_pg80 | tr -cd 0-9a-z')).toContain(SERIAL)
    expect((await context.vm('vm')).state).toMatchObject({ problem: null, restartRequired: false })
  })

  it('continues in another QEMU process, where devices are added and removed while it runs', async () => {
    await post('snapshots', { name: 'running', memory: true })
    const { items } = await context.api.get<{ items: { id: string }[] }>(`/api/v1/vms/${vm.id}/snapshots`)
    await post(`snapshots/${items[0]?.id}/actions/revert`, { discardCurrentState: true })
    await agentResponds(context, vm.id)
    await change('POST', 'nics', { networkId: 'nat' })
    await post('disks', { sizeGiB: 1 })
    await expect.poll(interfaces).toEqual([expect.stringMatching(/^enp/), 'ens161', 'ens192'])
    const { disks, nics } = (await context.vm('vm')).config
    await expect.poll(() => inGuest('ls /dev/disk/by-id')).toContain(`virtio-${disks[2]?.serial}`)

    await change('DELETE', `nics/${nics[1]?.id}`)
    await taskDone(context.api, await change('DELETE', `disks/${disks[2]?.id}`), context.taskMs)
    await expect.poll(interfaces).toEqual([expect.stringMatching(/^enp/), 'ens192'])
    await expect.poll(() => inGuest('echo /dev/vd?')).toBe('/dev/vda')
    await context.act(vm.id, 'stop')
  })
}

onContainer({ title: 'the identity of an imported guest', name: 'guest-identity', stages: [guestIdentity] })
