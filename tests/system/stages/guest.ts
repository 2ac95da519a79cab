import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import type { Vm } from '../../../mgmt/src/model/vms/vm.schema.ts'
import type { Lease } from '../../../mgmt/src/network/network.schema.ts'
import { saveArtifact } from '../../lib/artifacts.ts'
import {
  actInBrowser,
  confirmInBrowser,
  createInBrowser,
  screenInBrowser,
  terminalText,
  uploadInBrowser,
} from '../../lib/flows.ts'
import { GUESTS } from '../../lib/paths.ts'
import { uploadImage } from '../../lib/upload.ts'
import { until } from '../../lib/wait.ts'
import { GUEST_MS, type StageContext, TASK_MS } from '../context.ts'
import { guestConsole } from '../guest-console.ts'
import { expectSameScreen } from '../screens.ts'

export const NOTE = 'kept by the guest'

/** A real guest under the appliance's own KVM: created, shown, used and shut down like by a user. */
export function guestStage(context: StageContext): void {
  describe('a guest from an ISO', () => {
    let vm: Vm

    it('its ISO is uploaded in the browser, with progress, and stored byte for byte', async () => {
      const seen = await uploadInBrowser(context.visitor, { path: GUESTS.iso, name: 'guest-iso' }, TASK_MS)
      expect(seen.some(percent => percent > 0 && percent < 100)).toBe(true)
      const image = await context.image('guest-iso')
      const sum = createHash('sha256').update(readFileSync(GUESTS.iso)).digest('hex')
      expect(image.state).toMatchObject({ kind: 'iso', sha256: sum })
      expect(await context.run(`sha256sum /srv/local/images/${image.id}* | cut -d' ' -f1`)).toBe(sum)
    })

    it('is created and started in the wizard, under KVM where the host has it', async () => {
      await createInBrowser(
        context.visitor,
        {
          name: 'guest',
          source: 'ISO',
          image: 'guest-iso',
          memoryMiB: 256,
          diskGiB: 1,
          network: 'nat',
          firmware: 'BIOS',
          start: true,
        },
        TASK_MS,
      )
      vm = await context.vm('guest')
      await context.expectPower(vm, 'running')
      const xml = await context.virsh(`dumpxml ${vm.id}`)
      expect(xml).toContain(`<domain type='${context.machine.accelerator === 'container' ? 'qemu' : 'kvm'}'`)
      expect(xml).toContain(`<name>guest</name>`)
      expect(xml).toContain(`${vm.config.disks[0]?.volumeId}.1.qcow2`)
      expect(xml).toContain(vm.config.nics[0]?.mac ?? 'a network adapter')
      expect(xml).toContain(`<memory unit='KiB'>${256 * 1024}</memory>`)
    })

    it('responds on its serial console over the API', async () => {
      using serial = await guestConsole(context, vm)
      await serial.command('echo one-two', /\none-two/)
      await serial.command('disks', /vda 1073741824/)
      await serial.command(`write ${NOTE}`, /stored/)
      await serial.command('read', new RegExp(`note=${NOTE}`))
    })

    it('has an address from DHCP on which the API, the lease and the guest agree, and reaches its gateway', async () => {
      const address = await until(
        'the API knows the address of the guest',
        async () => (await context.api.get<Vm>(`/api/v1/vms/${vm.id}`)).state.addresses[0],
        { deadlineMs: GUEST_MS, everyMs: 1000 },
      )
      const network = await context.network('nat')
      const leases = await context.api.get<{ items: Lease[] }>(`/api/v1/networks/${network.id}/leases`)
      expect(leases.items).toMatchObject([{ mac: vm.config.nics[0]?.mac, address, hostName: 'lqx-guest' }])
      using serial = await guestConsole(context, vm)
      await serial.expect(/LQX-GUEST-ADDRESS \S+\s/, GUEST_MS)
      expect((await serial.command('addr', /addr=(\S*)\s/))[1]).toBe(address)
      await serial.command(`ping ${network.state.gateway}`, /ping=ok/)
      expect(await context.run(`ovs-vsctl list-ports ${network.state.bridge}`)).toMatch(/vnet|tap/)
    })

    it('shows its screen in the browser, the same as in libvirt', async () => {
      const { visitor } = context
      await visitor.page.goto(`/vms/${vm.id}?tab=console`)
      await screenInBrowser(visitor, 'guest', { colours: 2, deadlineMs: 60_000 })
      await expectSameScreen(context, vm.id)
      await visitor.screenshot('system guest console')
      const answer = await context.api.call('GET', `/api/v1/vms/${vm.id}/screenshot`)
      expect(answer).toMatchObject({ status: 200, headers: { 'content-type': 'image/png' } })
      saveArtifact('system-guest-api-screenshot.png', answer.bytes)
    })

    it('shows its serial console in the browser and receives typed text', async () => {
      const { page } = context.visitor
      await page.goto(`/vms/${vm.id}?tab=serial`)
      await page.getByText(/^Connected/).waitFor({ timeout: 60_000 })
      await page.keyboard.type('read\n')
      await until(
        'the terminal shows the note',
        async () => (await terminalText(page, 'guest')).includes(`note=${NOTE}`),
        {
          deadlineMs: 60_000,
        },
      )
      await context.visitor.screenshot('system guest serial')
    })

    it('has the same disk, CD and network in the API as in libvirt', async () => {
      const blocks = await context.virsh(`domblklist ${vm.id} --details`)
      expect(blocks).toMatch(new RegExp(`file\\s+disk\\s+vda\\s+\\S*${vm.config.disks[0]?.volumeId}`))
      expect(blocks).toMatch(new RegExp(`file\\s+cdrom\\s+\\S+\\s+\\S*${vm.config.cdromImageId}`))
      expect(await context.virsh(`domiflist ${vm.id}`)).toContain(vm.config.nics[0]?.mac ?? 'a network adapter')
    })

    it('has metrics that change', async () => {
      const path = `/api/v1/vms/${vm.id}/metrics`
      await until(
        'the CPU of the guest is measured',
        async () => {
          const { series } = await context.api.get<{ series: Record<string, (number | null)[]> }>(path)
          return series.cpuPercent?.some(value => value !== null && value > 0)
        },
        { deadlineMs: 90_000, everyMs: 3000 },
      )
    })

    it('is paused and resumed in the browser', async () => {
      const { page } = context.visitor
      await page.goto(`/vms/${vm.id}`)
      await actInBrowser(page, 'Pause')
      await confirmInBrowser(page, 'Pause')
      await context.expectPower(vm, 'paused')
      await page.getByRole('button', { name: 'Resume', exact: true }).click()
      await context.expectPower(vm, 'running')
    })

    it('reacts to the power button in the browser', async () => {
      const { page } = context.visitor
      using serial = await guestConsole(context, vm)
      const from = serial.text.length
      await page.getByRole('button', { name: 'Shut down', exact: true }).click()
      await confirmInBrowser(page, 'Shut down')
      await serial.expect(/LQX-GUEST-POWER-BUTTON/, GUEST_MS, from)
      await context.expectPower(vm, 'off', GUEST_MS)
    })
  })

  describe('a guest from a disk image', () => {
    it('boots from its copy of the image, which is unchanged', async () => {
      const image = await uploadImage(context.api, { name: 'guest-disk', kind: 'disk', path: GUESTS.disk })
      const checksum = () => context.run(`sha256sum /srv/local/images/${image.id}.img`)
      const before = await checksum()
      const vm = await context.createVm({
        name: 'copied',
        disks: [{ sizeGiB: 1, imageId: image.id, bus: 'virtio' }],
        start: true,
      })
      using serial = await guestConsole(context, vm)
      await serial.command('disks', /vda 1073741824/)
      await serial.command('write on the copy', /stored/)
      await context.act(vm.id, 'stop')
      await context.expectPower(vm, 'off')
      expect(await checksum()).toBe(before)
      await context.deleteVm(vm.id)
      await expect(context.virsh(`domstate ${vm.id}`)).rejects.toThrow()
      expect(await context.poolFiles()).not.toContain(`volumes/${vm.config.disks[0]?.volumeId}.1.qcow2`)
    }, 420_000)
  })
}
