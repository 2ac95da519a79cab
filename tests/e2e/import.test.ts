import { randomBytes } from 'node:crypto'
import { zstdCompressSync } from 'node:zlib'
import { describe, expect, it } from 'vitest'
import type { Vm } from '../../mgmt/src/model/vms/vm.schema.ts'
import { manifestOf } from '../../mgmt/src/testing/imports.ts'
import { disk, drive, file, item, ovf, setting } from '../../mgmt/src/testing/ovf.ts'
import { vma } from '../../mgmt/src/testing/vma.ts'
import { BESIDE_VMX, esxiDisk, vmx } from '../../mgmt/src/testing/vmware.ts'
import { fixture } from './fixture.ts'

const MAC = '00:50:56:00:00:07'
const large = 'ovf:configuration="large"'
const descriptor = ovf({
  name: 'Büro',
  os: 'ovf:id="80" vmw:osType="rhel7_64Guest"',
  files: [file('f1', 'disk.vmdk'), file('f2', 'vm.nvram')],
  disks: [disk('d1', 'ovf:fileRef="f1"', 16_384)],
  sections: `<DeploymentOptionSection><Configuration ovf:id="small"><Label>Small</Label></Configuration>
    <Configuration ovf:id="large"><Label>Large</Label><Description>Up to 500 users</Description></Configuration></DeploymentOptionSection>`,
  items: [
    item(3, 1, { VirtualQuantity: 8 }, large),
    item(6, 3, { ResourceSubType: 'VirtualSCSI' }),
    drive('d1', 10, { Parent: 3 }),
    item(14, 11),
    item(10, 20, { Connection: 'Office', ResourceSubType: 'VmxNet3', Address: MAC }),
    setting('uuid', '421f245c-7fa8-60fa-6af6-a46351ced001'),
  ],
})
const files = { 'vm.ovf': descriptor, 'disk.vmdk': randomBytes(65_536), 'vm.nvram': 'variables' }

describe('Import VM', () => {
  const at = fixture({ setUp: true, seed: 0 })

  const choose = async (chosen: Record<string, string | Buffer>) => {
    const { page } = at.visitor
    await page.goto('/vms')
    const chooser = page.waitForEvent('filechooser')
    await page.getByRole('button', { name: 'Import VM' }).first().click()
    await (await chooser).setFiles(
      Object.entries(chosen).map(([name, content]) => ({
        name,
        mimeType: 'application/octet-stream',
        buffer: Buffer.from(content),
      })),
    )
    return page.getByRole('dialog')
  }
  const imported = async (name: string) => {
    await at.visitor.page.getByText(`${name} was imported`).waitFor()
    return (await at.api.get<{ items: Vm[] }>('/api/v1/vms')).items.find(vm => vm.name === name)?.config
  }

  it('reports on the files of a vSphere export, follows the choices, and imports them', async () => {
    const dialog = await choose({ ...files, 'vm.mf': manifestOf(files) })
    const reported = (list: string, text: RegExp) => dialog.getByRole('list', { name: list }).getByText(text).waitFor()
    await reported('Kept', /VMware PVSCSI/)
    await reported('Kept', new RegExp(MAC))
    await reported('Changes', /vm\.nvram.*floppy/)
    await dialog.getByLabel('Deployment size').selectOption({ label: 'Large' })
    await reported('Kept', /8 CPUs/)
    await dialog.getByLabel('Disk bus').selectOption({ label: 'VirtIO' })
    await reported('To do', /dracut/)
    expect(await at.visitor.accessibilityFindings()).toEqual([])
    await at.visitor.screenshot('the report of an import')
    await dialog.getByRole('button', { name: 'Import', exact: true }).click()
    expect(await imported('Buro')).toMatchObject({
      cpus: 8,
      disks: [{ bus: 'virtio' }],
      nics: [{ model: 'vmxnet3', mac: MAC }],
      biosUuid: '5c241f42-a87f-fa60-6af6-a46351ced001',
    })
  })

  it('names a missing disk and a MAC address in use before anything is uploaded', async () => {
    const dialog = await choose({ 'vm.ovf': descriptor })
    await dialog.getByRole('alert').filter({ hasText: 'disk.vmdk' }).waitFor()
    await dialog.getByRole('switch', { name: /Keep MAC addresses.*in use/ }).check()
    await dialog.getByRole('alert').filter({ hasText: 'belongs to "Buro' }).waitFor()
    expect(await dialog.getByRole('button', { name: 'Import', exact: true }).isDisabled()).toBe(true)
  })

  it('takes all files of a VMware folder, and does not join its networks', async () => {
    const settings = {
      'scsi0:0.fileName': 'web-000001.vmdk',
      'ethernet1.present': 'TRUE',
      'ethernet1.networkName': 'DMZ',
    }
    const disk = esxiDisk('web', randomBytes(65_536), { content: randomBytes(65_536), format: 'seSparse' })
    const folder = { ...BESIDE_VMX, ...disk, 'web.vmx': vmx(settings) }
    const truncated = await choose({ ...folder, 'web-flat.vmdk': randomBytes(512) })
    await truncated.getByRole('alert').filter({ hasText: 'web-flat.vmdk is truncated' }).waitFor()

    const dialog = await choose(folder)
    await dialog.getByText(/current content, with 1 snapshot/).waitFor()
    const submit = dialog.getByRole('button', { name: 'Import', exact: true })
    expect(await submit.isDisabled()).toBe(true)
    await dialog.getByLabel('Network for "VM Network"').selectOption({ label: 'nat' })
    await dialog.getByLabel('Network for "DMZ"').selectOption({ label: 'nat' })
    await dialog.getByText(/"VM Network" and "DMZ" become one/).waitFor()
    await at.visitor.screenshot('the import of a VMware folder')
    await submit.click()
    expect(await imported('web')).toMatchObject({
      disks: [{ bus: 'virtio' }],
      nics: [{ mac: '00:50:56:00:00:61' }, {}],
    })
  })

  it('takes a compressed Proxmox backup', async () => {
    const config =
      'name: mail\nostype: l26\nvirtio0: local:vm-100-disk-0,size=3M\nide2: local:iso/setup.iso,media=cdrom\n'
    const backup = zstdCompressSync(vma(config, { 'drive-virtio0': randomBytes(3 * 2 ** 20) }))
    const dialog = await choose({ 'vzdump-qemu-100.vma.zst': backup })
    await dialog.getByText(/Not imported.*setup\.iso/).waitFor()
    await dialog.getByRole('button', { name: 'Import', exact: true }).click()
    expect(await imported('mail')).toMatchObject({ guestType: 'linux', memoryMiB: 512, disks: [{ bus: 'virtio' }] })
  })
})
