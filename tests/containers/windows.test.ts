import { beforeAll, describe, expect, it } from 'vitest'
import type { Host } from '../../mgmt/src/host/overview/host.schema.ts'
import { type VmWindowsSetup, WindowsInstallation } from '../../mgmt/src/model/guest/setup.schema.ts'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import type { Pool } from '../../mgmt/src/storage/storage.schema.ts'
import { testSpec } from '../../mgmt/src/testing/domain-spec.ts'
import { buildDomain } from '../../mgmt/src/vms/domain-xml/build.ts'
import { files } from '../../mgmt/src/vms/domain-xml/spec.ts'
import { forOneRun } from '../../mgmt/src/vms/domain-xml/start.ts'
import { GUESTS } from '../lib/paths.ts'
import { taskDone } from '../lib/tasks.ts'
import { until } from '../lib/wait.ts'
import { StageContext } from '../system/context.ts'
import { buildGuest, guestImage } from '../system/guest-images.ts'
import { BRAVO, BUSY_MS } from '../system/three-hosts.ts'
import { onContainers } from './lab/suite.ts'

/** Windows itself cannot run here. The guests are real firmware with boot loaders that stand in for Microsoft's. */

const PRODUCT_KEY = 'AAAAA-BBBBB-CCCCC-DDDDD-EEEEE'
const patiently = { deadlineMs: 240_000, everyMs: 1000 }
/** A VM can be stopped while a key is being pressed in it. */
const tolerated = [/^libvirtd: .*(monitor|send-key|no longer running)/i]

onContainers('Windows VMs', { name: 'windows', tolerated }, hosts => {
  const context = new StageContext()
  let vm: Vm
  const path = (rest: string) => `/api/v1/vms/${vm.id}/${rest}`
  const run = async (rest: string, body: object) =>
    await taskDone(hosts.api, await hosts.api.post<{ taskId: string }>(path(rest), body), BUSY_MS)

  const create = async (name: string, iso: string, secureBoot: boolean) => {
    const image = await guestImage(context, { name, kind: 'iso', path: iso })
    expect(image.state.label).toBe('SSS_X64FREE_EN-US_DV9')
    vm = await context.createVm({
      name,
      guestType: 'windows',
      firmware: 'uefi',
      secureBoot,
      tpm: false,
      hardwareVirtualisation: false,
      cdromImageId: image.id,
      disks: [{ sizeGiB: 1, bus: 'sata' }],
      windows: WindowsInstallation.parse({
        version: 'server-2025',
        password: 'Correct horse 1',
        productKey: PRODUCT_KEY,
      }),
    })
  }
  /** Starts the VM, and returns the serial output of this run once it matches. */
  const bootUntil = async (pattern: RegExp, start: () => Promise<unknown> = () => context.act(vm.id, 'start')) => {
    await context.run(`rm -f ${files.serialLog(vm.id)}`)
    await start()
    const output = () => context.run(`tr -cd '[:print:]' <${files.serialLog(vm.id)}`)
    return await until(`the guest prints ${pattern}`, async () => pattern.exec(await output())?.input, patiently)
  }
  const filesWith = (text: string) =>
    context.run(`grep -rlsF -D skip '${text}' /var/lib/limiquantix /var/log /etc/libvirt || true`)

  beforeAll(async () => {
    context.machine = hosts.first
    context.api = hosts.api
    await buildGuest('windows-stand-ins')
  })

  it('libvirt accepts the enlightenments, the address bits and a GPU with two functions', async () => {
    const spec = testSpec(
      {
        guestType: 'windows',
        firmware: 'bios',
        cpuModel: 'x86-64-v2',
        nestedVirtualisation: 'on',
        pciDevices: ['0000:41:00.0', '0000:41:00.1'],
      },
      { disks: [], nics: [], cdromPath: null },
    )
    // This host may lack KVM, and has no such card.
    const xml = forOneRun(buildDomain(spec), { hasNestedVtx: true, iommuBits: 39 }).replace('"kvm"', '"qemu"')
    const virsh = (command: string, input: string) =>
      context.run(`echo ${btoa(input)} | base64 -d | virsh -q ${command} /dev/stdin`, BUSY_MS)
    await virsh('define', xml)
    expect(await context.virsh(`dumpxml ${spec.id} --xpath //hostdev/address`)).toMatch(
      /(bus="\w+").*multifunction="on".*\1 slot="0x00" function="0x1"/s,
    )
    await context.virsh(`undefine ${spec.id}`)
    const commandLine = await virsh('domxml-to-native qemu-argv', xml.replace(/<hostdev.*<\/hostdev>/s, ''))
    for (const option of [
      'hv-ipi=on',
      'hv-tlbflush=on',
      'hv-stimer-direct=on',
      'hv-evmcs=on',
      'host-phys-bits-limit=39',
    ])
      expect(commandLine).toContain(option)
  })

  describe('with Secure Boot', () => {
    const REFUSED = /Access Denied|Security Violation/
    const VERDICT = new RegExp(`${REFUSED.source}|LQX-`)

    it('a new VM boots a loader of 2023, which reads the answer file; then that is gone', async () => {
      await create('signed', GUESTS.signed2023, true)
      expect(await filesWith(PRODUCT_KEY)).toBe(files.setupCd(vm.id))
      // Unlike Windows, GRUB reads through the firmware, which only connects the drives in the boot order.
      const bootable = `sed "/ua-windows-setup/a <boot order='9'/>"`
      const start = () => context.virsh(`dumpxml ${vm.id} | ${bootable} | virsh create /dev/stdin`)
      expect(await bootUntil(/LQX-SETUP-ENDED|error:|Access Denied/, start)).toContain(
        '<ComputerName>signed</ComputerName>',
      )
      const status = async () => (await hosts.api.get<VmWindowsSetup>(path('windows-setup'))).status
      await until('the setup has succeeded', async () => (await status()) === 'succeeded', patiently)
      expect(await context.virsh(`domblklist ${vm.id}`)).not.toContain('windows.iso')
      expect(await context.virsh(`dumpxml --inactive ${vm.id}`)).not.toContain('ua-windows-setup')
      expect(await filesWith(PRODUCT_KEY), 'this guest has printed it').toBe(files.serialLog(vm.id))
      await expect
        .poll(async () => (await context.vm(vm.name)).state)
        .toMatchObject({ problem: null, restartRequired: false })
      await context.act(vm.id, 'stop')
    })

    it('a VM without those certificates refuses that loader', async () => {
      await context.run(`LC_ALL=C sed -i 's/CA 2023/CA 0000/g' ${files.uefiVariables(vm.id)}`)
      expect(await bootUntil(VERDICT)).toMatch(REFUSED)
      await context.act(vm.id, 'stop')
      expect(await hosts.api.get(path('secure-boot'))).toHaveProperty('missingCertificates.length', 3)
    })

    it('its clone gets them at once, and an answer file that is deleted with it', async () => {
      await run('actions/clone', { name: 'copy', windows: { password: 'Correct horse 2' } })
      const { id } = await context.vm('copy')
      await context.run(`grep -q 'Windows UEFI CA 2023' ${files.uefiVariables(id)}`)
      expect(await context.virsh(`domblklist ${id}`)).toContain(files.setupCd(id))
      expect(await filesWith('<ComputerName>copy')).toBe(files.setupCd(id))
      await context.deleteVm(id)
      expect(await filesWith('<ComputerName>copy')).toBe('')
    })

    it('boots that loader after an update of its certificates', async () => {
      expect(await hosts.api.post(path('actions/update-certificates'))).toEqual({ missingCertificates: [] })
      expect(await bootUntil(VERDICT)).not.toMatch(REFUSED)
      await context.act(vm.id, 'stop')
    })

    it('and still refuses a loader without a signature', async () => {
      const unsigned = await guestImage(context, { name: 'prompt', kind: 'iso', path: GUESTS.anyKey })
      await hosts.api.change('PATCH', `/api/v1/vms/${vm.id}`, { cdromImageId: unsigned.id })
      expect(await bootUntil(VERDICT)).toMatch(REFUSED)
      await context.act(vm.id, 'stop')
      await context.deleteVm(vm.id)
    })
  })

  describe('during Setup', () => {
    const RESULT = /LQX-KEY-(PRESSED|MISSED)/

    it('a key is pressed and the disk may be erased, but only while that is blank', async () => {
      await create('prompt', GUESTS.anyKey, false)
      expect(await bootUntil(RESULT)).toContain('PRESSED')
      expect(await filesWith('WillWipeDisk')).toBe(files.setupCd(vm.id))
      await context.act(vm.id, 'stop')
      const [disk] = /\S+\.qcow2/.exec(await context.virsh(`domblklist ${vm.id}`)) ?? []
      await context.run(`qemu-io -c 'write 0 512' ${disk}`)
      expect(await bootUntil(RESULT)).toContain('MISSED')
      expect(await filesWith('WillWipeDisk')).toBe('')
    })

    it('the answer file follows a live migration', async () => {
      await hosts.bootAndJoin(BRAVO)
      const hostId = (await hosts.list<Host>('hosts')).find(({ name }) => name === BRAVO.name)?.id
      const itsPool = async () => (await hosts.list<Pool>('pools')).find(({ config }) => config.hostId === hostId)?.id
      await run('actions/migrate', {
        hostId,
        poolId: await until('its pool is listed', itsPool, patiently),
        live: true,
      })
      await until('the first host has no copy', async () => (await filesWith(PRODUCT_KEY)) === '', patiently)
      context.machine = hosts.machineOf(BRAVO)
      expect(await filesWith(PRODUCT_KEY)).toBe(files.setupCd(vm.id))
      await until(
        'the VM is unlocked',
        async () => (await hosts.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.taskId === null,
        patiently,
      )
    })

    it('a memory snapshot keeps the drive, but does not bring back a discarded answer file', async () => {
      await run('snapshots', { name: 'during-setup', memory: true })
      await hosts.api.post(path('actions/discard-windows-setup'))
      const { currentId } = await hosts.api.get<{ currentId: string }>(path('snapshots'))
      await run(`snapshots/${currentId}/actions/revert`, { discardCurrentState: true })
      await context.expectPower(vm, 'running')
      expect(await context.virsh(`dumpxml ${vm.id}`)).toContain('ua-windows-setup')
      expect(await filesWith(PRODUCT_KEY)).toBe('')
    })
  })
})
