import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest'
import type { Inventory } from '../../mgmt/src/host/hardware/inventory.schema.ts'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { ApiClient } from '../lib/api.ts'
import { GUESTS } from '../lib/paths.ts'
import { uploadImage } from '../lib/upload.ts'
import { until } from '../lib/wait.ts'
import { HOST_NAME, PASSWORD, StageContext } from './context.ts'
import { chosenAccelerator, EmulatedMachine } from './emulated-machine.ts'
import { guestConsole } from './guest-console.ts'
import { machineDirectory } from './machine.ts'
import { SRIOV_CONTROLLER } from './pci-devices.ts'

const WORDS = 'on a disk that only the guest has'
/** QEMU's NVMe controller. */
const NVME = '1b36:0010'

/** An IOMMU, a disk controller, and another one with virtual functions, each in a port of its own. */
const devices = (disk: string, accelerator: 'kvm' | 'tcg'): string[] => [
  ...(accelerator === 'kvm' ? ['-machine', 'kernel-irqchip=split'] : []),
  ...['-device', 'intel-iommu,intremap=on'],
  ...['-device', 'pcie-root-port,id=whole,chassis=21'],
  ...['-drive', `if=none,id=own,format=raw,file=${disk}`, '-device', 'nvme,bus=whole,drive=own,serial=OWN'],
  ...SRIOV_CONTROLLER,
]

describe.runIf(process.env.FULL === '1')('PCI devices of the host', () => {
  const context = new StageContext()
  let hostId = ''
  let vm: Vm
  let failed = false

  const inventory = () => context.api.get<Inventory>(`/api/v1/hosts/${hostId}/hardware`)
  const driverOf = async (address: string) =>
    (await context.run(`readlink /sys/bus/pci/devices/${address}/driver || true`)).replace(/.*\//, '')
  const update = (change: object) =>
    context.api.call<Vm>('PATCH', `/api/v1/vms/${vm.id}`, { body: change, headers: { 'if-match': '*' } })

  beforeAll(async () => {
    const disk = join(await machineDirectory('passthrough-disk'), 'own.raw')
    writeFileSync(disk, WORDS)
    execFileSync('truncate', ['--size=16M', disk])
    const machine = await EmulatedMachine.boot('passthrough', {
      extraArgs: devices(disk, await chosenAccelerator()),
      // On a busy computer an emulated timer is late, and with an IOMMU the kernel gives up then.
      kernelArguments: ['no_timer_check'],
    })
    context.machine = machine
    context.api = await ApiClient.connect(machine.url, machine.fingerprint)
    await context.api.post('/api/v1/setup', { setupCode: machine.setupCode, password: PASSWORD, hostName: HOST_NAME })
    await context.api.login(PASSWORD)
    hostId = (await context.api.get<{ items: Host[] }>('/api/v1/hosts')).items[0]?.id ?? ''
    const image = await uploadImage(context.api, { name: 'guest', kind: 'iso', path: GUESTS.iso })
    vm = await context.createVm({ name: 'owner', bootOrder: ['cdrom'], cdromImageId: image.id })
  }, 1_200_000)
  afterEach(({ task }) => {
    if (task.result?.state === 'fail') failed = true
  })
  afterAll(async () => {
    if (failed) await context.machine.saveArtifacts()
    await context.machine.off()
  }, 300_000)

  it('are listed with their IOMMU groups, and virtual functions become devices', async () => {
    const controllers = (await inventory()).pci.filter(({ ids }) => ids === NVME)
    expect(controllers).toMatchObject([
      { driver: 'nvme', usedBy: null, virtualFunctions: null },
      { driver: 'nvme', usedBy: null, virtualFunctions: { most: 2, present: 0 } },
    ])
    for (const { address, iommuGroup } of controllers)
      expect(await context.run(`readlink /sys/bus/pci/devices/${address}/iommu_group`)).toMatch(
        RegExp(`/${iommuGroup}$`),
      )

    const wanted = { address: controllers[1]?.address, count: 2 }
    const path = `/api/v1/hosts/${hostId}/hardware/virtual-functions`
    expect((await context.api.call('PUT', path, { body: wanted })).status).toBe(200)
    const { pci } = await inventory()
    const all = pci.filter(({ ids }) => ids === NVME)
    expect(all.map(({ driver }) => driver)).toEqual(['nvme', 'nvme', null, null])
    expect(new Set(all.map(({ iommuGroup }) => iommuGroup)).size).toBe(4)
  })

  it('that the host needs are refused', async () => {
    const needed = (await inventory()).pci.find(({ usedBy }) => usedBy !== null)
    expect((await update({ pciDevices: [needed?.address] })).status).toBe(200)
    await expect(context.act(vm.id, 'start')).rejects.toThrow(`The host uses PCI device ${needed?.address}`)
  })

  it('are in the guest, which reads its disk, and return to the host', async () => {
    const [whole, , virtual] = (await inventory()).pci.filter(({ ids }) => ids === NVME).map(({ address }) => address)
    if (whole === undefined || virtual === undefined) throw new Error('no devices')
    expect((await update({ pciDevices: [whole, virtual] })).status).toBe(200)
    await context.act(vm.id, 'start')
    expect([await driverOf(whole), await driverOf(virtual)]).toEqual(['vfio-pci', 'vfio-pci'])
    using serial = await guestConsole(context, vm)
    const count = 'sh echo count=$(cat /sys/bus/pci/devices/*/device | grep -c 0x0010)'
    await serial.command(count, /count=2/)
    await serial.command(`sh head -c ${WORDS.length} /dev/nvme0n1`, RegExp(WORDS))
    const memory = { body: { name: 'no', memory: true } }
    expect(await context.api.call('POST', `/api/v1/vms/${vm.id}/snapshots`, memory)).toMatchObject({ status: 409 })

    await context.act(vm.id, 'stop')
    expect(await driverOf(whole)).toBe('nvme')
    const read = () => context.run(`head -c ${WORDS.length} /dev/disk/by-id/nvme-QEMU_NVMe_Ctrl_OWN`).catch(() => '')
    await until('the host has its disk again', async () => (await read()) === WORDS, { deadlineMs: 60_000 })
  }, 900_000)
})
